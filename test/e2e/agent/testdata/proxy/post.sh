#!/bin/sh
# Reads a collection and posts a short message, with a user name and a password, as scripts do with curl.
# The arguments are the server's address, the user name, the password, and a mark for the queries.
set -eu

message='<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body/></s:Envelope>'
curl --silent --show-error --fail-with-body --max-time 30 --user "$2:$3" "$1/fscmRestApi/resources/latest/ledgersLOV?limit=1&n=$4"
curl --silent --show-error --fail-with-body --max-time 30 --user "$2:$3" --verbose --expect100-timeout 20 --header 'Expect: 100-continue' \
    --header 'Content-Type: text/xml' --data "$message" "$1/fscmService/ErpIntegrationService?n=$4" 2>"$HOME/said"
grep -q '^< HTTP/1.1 100 Continue' "$HOME/said"
