"""Imports a journal of 64 MB as SOAP clients do: to the address that the WSDL names, with a UsernameToken, in one stream.

The arguments are the server's address, the user name, the password, and a mark for the query.
"""

import base64
import http.client
import os
import re
import sys
import urllib.parse

server, user, password, mark = sys.argv[1:]
WSS = "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-"
TYPES = "http://xmlns.oracle.com/apps/financials/commonModules/shared/model/erpIntegrationService/types/"
CHUNK = base64.b64encode(os.urandom(48 << 10))
CHUNKS = 1024


def ask(address, method, body=None, headers=None):
    """Sends one request, and gives the answer as text."""
    parts = urllib.parse.urlsplit(address)
    connection = http.client.HTTPConnection(parts.netloc, timeout=60)
    connection.request(method, f"{parts.path}?{parts.query}", body, headers or {})
    answer = connection.getresponse()
    text = answer.read().decode()
    if answer.status != 200:
        sys.exit(f"{method} {address}: {answer.status} {text}")
    return text


login = (
    f"<wsse:UsernameToken><wsse:Username>{user}</wsse:Username>"
    f'<wsse:Password Type="{WSS}username-token-profile-1.0#PasswordText">{password}</wsse:Password></wsse:UsernameToken>'
)
begin = (
    '<?xml version="1.0" encoding="UTF-8"?>\n'
    f'<soapenv:Envelope xmlns:soapenv="http://schemas.xmlsoap.org/soap/envelope/" xmlns:typ="{TYPES}"><soapenv:Header>'
    f'<wsse:Security soapenv:mustUnderstand="1" xmlns:wsse="{WSS}secext-1.0.xsd" xmlns:wsu="{WSS}utility-1.0.xsd">'
    f"<wsu:Timestamp><wsu:Created>2026-01-01T00:00:00Z</wsu:Created></wsu:Timestamp>{login}</wsse:Security>"
    "</soapenv:Header><soapenv:Body><typ:importBulkData><typ:document><Content>"
).encode()
end = b"</Content></typ:document></typ:importBulkData></soapenv:Body></soapenv:Envelope>"
length = len(begin) + len(CHUNK) * CHUNKS + len(end)


def message():
    """Gives the message piece by piece."""
    yield begin
    for _ in range(CHUNKS):
        yield CHUNK
    yield end


wsdl = ask(f"{server}/fscmService/ErpIntegrationService?WSDL", "GET")
service = re.search(r'soap:address location="([^"]+)"', wsdl).group(1)
headers = {"Content-Type": "text/xml; charset=utf-8", "Content-Length": str(length), "SOAPAction": '"importBulkData"'}
received = int(re.search(r">(\d+)</received>", ask(f"{service}?n={mark}", "POST", message(), headers)).group(1))
if received not in (length, length - len(login)):
    sys.exit(f"of {length} bytes {received} came")
print("imported")
