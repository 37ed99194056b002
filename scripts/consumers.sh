#!/usr/bin/env bash
# Runs the examples of docs/consumers.md with the programs they are for: Vault Agent, Vault Proxy and OpenTofu, and holds
# our answers against the rules of the other consumers. Runs zeep, node-soap and JAX-WS through the agent's proxy.
#
# zeep and JAX-WS come from Debian's packages. On other systems, set ZEEP_PYTHON to a Python that has zeep and JAXWS_JAR to the
# absolute path of jaxws-rt.jar (version 2.3), and put wsimport on the PATH. node-soap is installed into bin/node-soap.
#
# The provider hashicorp/vault is no Go module that can be built as published (its newest tag is v1.9.0, of 2019, under
# another name), so TERRAFORM_PROVIDER_VAULT names its program, 5.9.0 or newer, from
# https://releases.hashicorp.com/terraform-provider-vault/ or built from its repository. Without it OpenTofu is left out.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export SOAP_CLIENTS=1 NODE_PATH=$PWD/bin/node-soap/node_modules
export ZEEP_PYTHON=${ZEEP_PYTHON:-/usr/bin/python3} JAXWS_JAR=${JAXWS_JAR:-/usr/share/java/jaxws-rt.jar}

missing=()
"$ZEEP_PYTHON" -c 'import zeep' 2>/dev/null || missing+=(python3-zeep)
[[ -f $JAXWS_JAR && -n $(command -v wsimport) ]] || missing+=(jaxws)
command -v javac >/dev/null || missing+=(default-jdk-headless)
command -v npm >/dev/null || missing+=(npm)
if ((${#missing[@]} > 0)); then
    install="apt-get update && apt-get install -y --no-install-recommends ${missing[*]}"
    if [[ $EUID != 0 ]] || ! command -v apt-get >/dev/null; then
        echo "error: SOAP clients are missing: as root, run $install (Debian and Ubuntu), or see scripts/consumers.sh" >&2
        exit 1
    fi
    DEBIAN_FRONTEND=noninteractive bash -c "$install" >&2
fi
mkdir -p bin/node-soap
cp e2e/consumers/testdata/soap/package{,-lock}.json bin/node-soap
npm ci --prefix bin/node-soap --engine-strict --ignore-scripts --prefer-offline --no-audit --no-fund >&2

tools=(vault)
if [[ -n ${TERRAFORM_PROVIDER_VAULT:-} ]]; then
    [[ -x $TERRAFORM_PROVIDER_VAULT && $TERRAFORM_PROVIDER_VAULT == /* ]] || {
        echo "error: TERRAFORM_PROVIDER_VAULT=$TERRAFORM_PROVIDER_VAULT is no program: give the whole path of one" >&2
        exit 1
    }
    tools+=(tofu)
else
    echo "TERRAFORM_PROVIDER_VAULT is not set: OpenTofu is left out" >&2
fi
exec scripts/tool.sh "${tools[@]}" -- go test -count=1 -timeout 30m -v -run '^Test(VaultAgent|VaultProxy|Consumers|Manifests|Examples|Terraform|OpenTofu|SOAPClients)' ./e2e/consumers
