#!/bin/sh
# Starts a Vault that keeps everything in memory, a simulated pod and a mail server, for the tutorial. Run it in the top folder of an
# unpacked package. If a port is taken, change it here and in env.sh.
set -eu

mkdir -p practice/plugins
cd practice
echo "plugin_directory = \"$(pwd -P)/plugins\"" >vault.hcl
vault server -dev -dev-listen-address=127.0.0.1:8210 -dev-root-token-id=practice -dev-no-store-token -config=vault.hcl >vault.log 2>&1 &
vault=$!
trap 'kill "$vault" 2>/dev/null' EXIT
trap exit INT TERM HUP

../bin/oracle-financials-sim serve --listen 127.0.0.1:8443 --control 127.0.0.1:8444 \
    --domain 127.0.0.1:8445 --smtp 127.0.0.1:2525 --ca-file pod-ca.pem | tee inbox.txt
