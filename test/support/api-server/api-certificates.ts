// Certificates with the names that kubeadm gives them: that of the server lacks 127.0.0.1.
import { execa } from 'execa'

/** Writes `ca`, `server` and `client`, each as `.crt` and `.key`. */
export async function writeApiCertificates(cwd: string, addresses: readonly string[] = []) {
  const write = (name: string, ...more: string[]) => {
    const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`
    return execa(
      'openssl',
      [...`req -x509 ${key} -subj /CN=${name} -out ${name}.crt`.split(' '), ...more],
      { cwd },
    )
  }
  const signed = '-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE'.split(' ')
  const names = ['DNS:kubernetes', ...addresses.map((address) => `IP:${address}`)]
  await write('ca')
  await write('server', ...signed, '-addext', `subjectAltName=${names}`)
  await write('client', ...signed)
}
