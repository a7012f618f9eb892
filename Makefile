# Names the npm scripts; nothing is decided here. `make` alone prints what there is.
.DEFAULT_GOAL := help
.PHONY: help demo test drills test-fast images release bench clean

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: node_modules ## install what is missing, then two routers, three nodes, a route and a layer 2 failover
	@npm run --silent demo

test: node_modules ## install what is missing, then units, real FRR and BIRD, an API server, layer 2, and the images on a kubelet
	@npm run --silent test:all

drills: node_modules ## everything else: other versions, installations, topologies, migration, random runs. PART=… runs one part
	@npm run --silent drills -- $(PART)

test-fast: node_modules ## types, lint, units and cases: offline, no root
	@npm test --silent

images: node_modules ## build both container images. With REGISTRY=…, push them, and write the folder installation
	@npm run --silent images -- $(if $(REGISTRY),--push "$$REGISTRY")

release: node_modules ## push the images of a tagged commit to REGISTRY=…, and write its files to build/release
	@npm run --silent release -- --push "$$REGISTRY"

bench: node_modules ## measure against the budgets, as ratios within one run
	@npm run --silent bench

clean: ## remove what was built; packages cached outside the tree stay
	rm -rf node_modules dist

# npm ci starts from nothing; it runs only when the lock file is newer than the last install. A checkout needs no bundle.
node_modules: package.json package-lock.json
	npm ci --no-fund --no-audit --ignore-scripts
	@npm run --silent prebuild
	@touch node_modules
