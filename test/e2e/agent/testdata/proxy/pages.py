"""Reads a collection to its end, by the links from each page to the next, and prints how many items it has.

The arguments are the server's address, the user name, the password, and a mark for the queries.
"""

import sys

import requests

server, user, password, mark = sys.argv[1:]
items = []
with requests.Session() as session:
    session.auth = (user, password)
    address = f"{server}/fscmRestApi/resources/latest/ledgersLOV?limit=7&n={mark}"
    while address:
        answer = session.get(address, timeout=30)
        answer.raise_for_status()
        page = answer.json()
        items += page["items"]
        address = next((link["href"] for link in page["links"] if link["rel"] == "next"), None)
print(len({item["LedgerId"] for item in items}), "items")
