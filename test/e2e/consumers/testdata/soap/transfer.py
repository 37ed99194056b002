"""Uploads a file with zeep, prints its ID, and downloads it again.

zeep cannot send MTOM, so the upload is Base64. The download is MTOM.
"""

import sys
from pathlib import Path

from zeep import Client
from zeep.wsse.username import UsernameToken

wsdl, user, password, source, target = sys.argv[1:]
service = Client(wsdl, wsse=UsernameToken(user, password)).service
document_id = service.uploadFileToUcm({"Content": Path(source).read_bytes(), "FileName": "journal.zip"})
print(document_id)
Path(target).write_bytes(service.getDocumentForDocumentId(document_id).Content)
