// Gives the tests what only the Operator Framework's Go module has.
//
//	olm crds           prints the CRDs of OLM as a JSON array
//	olm validate DIR   prints the errors and warnings about the bundle in DIR, one in each line
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"

	"github.com/operator-framework/api/crds"
	"github.com/operator-framework/api/pkg/manifests"
	"github.com/operator-framework/api/pkg/validation"
	interfaces "github.com/operator-framework/api/pkg/validation/interfaces"
)

func main() {
	switch {
	case len(os.Args) == 2 && os.Args[1] == "crds":
		printCRDs()
	case len(os.Args) == 3 && os.Args[1] == "validate":
		validate(os.Args[2])
	default:
		log.Fatal("usage: olm crds | olm validate DIR")
	}
}

func printCRDs() {
	items := []any{crds.CatalogSource(), crds.ClusterServiceVersion(), crds.OperatorGroup(), crds.Subscription()}
	if err := json.NewEncoder(os.Stdout).Encode(items); err != nil {
		log.Fatal(err)
	}
}

func validate(dir string) {
	bundle, err := manifests.GetBundleFromDir(dir)
	if err != nil {
		log.Fatal(err)
	}
	validators := append(interfaces.Validators{
		validation.ObjectValidator,
		validation.OperatorHubV2Validator,
		validation.StandardCapabilitiesValidator,
		validation.StandardCategoriesValidator,
		validation.AlphaDeprecatedAPIsValidator,
		validation.GoodPracticesValidator,
	}, validation.DefaultBundleValidators...)
	for _, result := range validators.Validate(bundle.ObjectsToValidate()...) {
		for _, finding := range append(result.Errors, result.Warnings...) {
			fmt.Println(finding.Error())
		}
	}
}
