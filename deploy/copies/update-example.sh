#!/bin/sh
# An example of the command that rotate.sh runs. It gets {"username": "…", "password": "…"} on its standard input, and must exit with 0
# only when every copy has both values. Replace the call of curl by your service's update.
#
# A redirect or a login page is no success, so read the user name back if the service allows that. If the service needs a secret, add a
# LoadCredential line in a drop-in of the unit, and read the secret from $CREDENTIALS_DIRECTORY.

code=$(curl --silent --show-error --max-time 300 --output /dev/null --write-out '%{http_code}' --request PUT \
    --header 'Content-Type: application/json' --data-binary @- https://service.example.com/connections/fusion) || exit

case $code in
200 | 204) ;;
*)
    echo "the service returned $code" >&2
    exit 1
    ;;
esac
