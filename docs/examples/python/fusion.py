# This example needs hvac and requests. On Debian, install python3-hvac and python3-requests, and use /usr/bin/python3.
#
# To try it, start `make dev` in the source, and run these commands in a second terminal. They print the first ledger that matches the
# filter. To try tokens, first give gl-prod a signer.
#
#     EXAMPLES="$PWD/docs/examples" && source bin/dev.env
#     echo 'LedgerId>0' | REQUESTS_CA_BUNDLE="$CA" python3 "$EXAMPLES/python/fusion.py" "$MOUNT/creds/gl-prod"
#
# REQUESTS_CA_BUNDLE is only for a private CA. It replaces the usual CAs for Vault too, so name Vault's CA in VAULT_CACERT.
#
# The class has these limits, besides those in docs/consumers.md:
#
# - Only a 401 counts as a rejection, although a timeout or a SOAP fault may hide one. The proxy of docs/proxy.md counts those too.
# - The Vault token is not renewed. To run for longer than its TTL, point VAULT_ADDR at a Vault Proxy (../vault-proxy/proxy.hcl), and
#   set VAULT_TOKEN to an empty string.
# - Calls fail while Vault is down, once ttl has passed.

import base64
import json
import os
import sys
import threading
import time

import hvac
import requests


class Fusion:
    """Calls Oracle with the token or the password at a path in Vault."""

    def __init__(self, path):
        # hvac uses VAULT_ADDR. Reading an access token can take 36 seconds.
        self._vault = hvac.Client(token=os.environ["VAULT_TOKEN"].strip(), timeout=45)
        self._path = path
        self._uses_token = path.split("/")[-2] == "token"
        self._lock = threading.Lock()
        self._credential = None
        self._read_again = 0
        self._refused_at = None  # when Oracle refused the password, until that is resolved

    def get(self, resource, query):
        with self._lock:  # Parallel requests with a wrong password would lock the account.
            if not self._usable() or time.time() >= self._read_again:
                self._refresh()
            if not self._usable():
                raise RuntimeError("the password is refused or being replaced, so it was not sent")
            response = requests.get(
                self._credential["rest_api_url"] + resource,
                params=query,
                auth=self._authorize,  # With headers= instead, a login in ~/.netrc would win.
                timeout=self._credential["timeout"],
                allow_redirects=False,
            )
            if response.status_code == 401 and self._uses_token:
                self._read({"min_ttl": "1h"})  # A plain read would return the same token.
            elif response.status_code == 401:
                self._refused_at = time.time()
                self._refresh()
            if response.status_code != 200:
                raise RuntimeError(f"Oracle answered {response.status_code}")
            return response.json()

    def _usable(self):
        if self._credential is None or self._refused_at is not None:
            return False
        return self._uses_token or self._credential["password_state"] in ("usable", "verified")

    def _authorize(self, request):
        if self._uses_token:
            request.headers["Authorization"] = "Bearer " + self._credential["token"]
        else:
            login = self._credential["username"] + ":" + self._credential["password"]
            request.headers["Authorization"] = "Basic " + base64.b64encode(login.encode("utf-8")).decode()
        return request

    def _refresh(self):
        if self._refused_at is None:
            self._read({} if self._uses_token else {"watch": "true"})
            return
        # Report the refusal, so that the engine checks the password.
        version, age = self._credential["credential_version"], int(time.time() - self._refused_at)
        self._read({"watch": "true", "refused_logins": 1, "refused_version": version, "refused_age": age})
        if self._credential["credential_version"] != version or self._credential["password_state"] == "verified":
            self._refused_at = None

    def _read(self, query):
        self._credential = self._vault.adapter.get("/v1/" + self._path, params=query)["data"]
        self._read_again = time.time() + self._credential["ttl"]


if __name__ == "__main__":
    fusion = Fusion(sys.argv[1])
    status = 0
    for line in sys.stdin:
        try:
            ledgers = fusion.get("ledgersLOV", {"q": line.strip(), "limit": "1", "onlyData": "true"})
            print(json.dumps(ledgers), flush=True)
        except Exception as error:
            print("error:", error, file=sys.stderr)
            status = 1
    sys.exit(status)
