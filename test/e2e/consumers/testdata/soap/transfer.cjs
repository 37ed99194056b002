// Uploads a file with node-soap, prints its ID, and downloads it again, both by MTOM.
const fs = require("node:fs");
const soap = require("soap");

async function transfer(wsdl, user, password, source, target) {
  const client = await soap.createClientAsync(wsdl, { parseResponseAttachments: true });
  client.setSecurity(new soap.WSSecurity(user, password, { mustUnderstand: true, hasNonce: true }));

  // node-soap builds the MIME parts, but leaves the reference to the caller.
  const Content = { $xml: '<xop:Include xmlns:xop="http://www.w3.org/2004/08/xop/include" href="cid:journal"/>' };
  const file = { contentId: "journal", name: "journal.zip", mimetype: "application/zip", body: fs.readFileSync(source) };
  const [{ result }] = await client.uploadFileToUcmAsync({ document: { Content, FileName: file.name } }, { attachments: [file] });
  console.log(result);

  await client.getDocumentForDocumentIdAsync({ documentId: result });
  fs.writeFileSync(target, client.lastResponseAttachments.parts[0].body);
}

transfer(...process.argv.slice(2)).catch((error) => {
  console.error(error.message);
  process.exitCode = 1;
});
