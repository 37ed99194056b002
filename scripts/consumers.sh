#!/usr/bin/env bash
# Runs the shipped examples on Vault Agent, Vault Proxy, Terraform, OpenTofu, Ansible, Alertmanager and Mailpit, and zeep,
# node-soap and JAX-WS through the proxy. It also runs the Python and Java examples in docs/examples. It gets what is missing, and
# fails if it cannot.
#
# zeep and JAX-WS come from Debian's packages. On other systems, set ZEEP_PYTHON to a Python that has zeep and JAXWS_JAR to the
# absolute path of jaxws-rt.jar (version 2.3), and put wsimport on the PATH. node-soap is installed into bin/node-soap.
# hvac, requests and Gson come from Debian too. Elsewhere, set HVAC_PYTHON to a Python that has the first two, and GSON_JAR to the
# absolute path of gson.jar.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# A rotation takes a minute to reach a consumer that waits for the ttl, so make test-e2e plays only one.
export TTL_ROTATIONS=${TTL_ROTATIONS:-3}
export EXAMPLE_PROGRAMS=1 SOAP_CLIENTS=1 NODE_PATH=$PWD/bin/node-soap/node_modules
export ZEEP_PYTHON=${ZEEP_PYTHON:-/usr/bin/python3} JAXWS_JAR=${JAXWS_JAR:-/usr/share/java/jaxws-rt.jar}
export HVAC_PYTHON=${HVAC_PYTHON:-/usr/bin/python3} GSON_JAR=${GSON_JAR:-/usr/share/java/gson.jar}

missing=()
"$HVAC_PYTHON" -c 'import hvac, requests' 2>/dev/null || missing+=(python3-hvac python3-requests)
[[ -f $GSON_JAR ]] || missing+=(libgoogle-gson-java)
"$ZEEP_PYTHON" -c 'import zeep' 2>/dev/null || missing+=(python3-zeep)
[[ -f $JAXWS_JAR && -n $(command -v wsimport) ]] || missing+=(jaxws)
command -v javac >/dev/null || missing+=(default-jdk-headless)
if ((${#missing[@]} > 0)); then
    install="apt-get update && apt-get install -y --no-install-recommends ${missing[*]}"
    if [[ $EUID != 0 ]] || ! command -v apt-get >/dev/null; then
        echo "error: packages are missing: as root, run $install (Debian and Ubuntu), or see scripts/consumers.sh" >&2
        exit 1
    fi
    DEBIAN_FRONTEND=noninteractive bash -c "$install" >&2
fi
command -v npm >/dev/null || { echo "error: npm is missing: install Node.js 26" >&2 && exit 1; }
mkdir -p bin/node-soap
cp test/e2e/consumers/testdata/soap/package{,-lock}.json bin/node-soap
npm ci --prefix bin/node-soap --engine-strict --ignore-scripts --prefer-offline --no-audit --no-fund >&2

exec scripts/tool.sh vault terraform tofu terraform-provider-vault ansible prometheus alertmanager mailpit -- \
    go test -tags e2e -count=1 -timeout 30m -v \
    -run '^Test(VaultAgent|VaultProxy|Consumers|Manifests|Terraform|Ansible|ExamplePrograms|SOAPClients|RealAlertmanager|RealMailpit)' \
    ./test/e2e/consumers ./test/e2e/agent
