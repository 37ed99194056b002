import com.sun.xml.ws.api.message.Headers;
import com.sun.xml.ws.developer.WSBindingProvider;
import erp.DocumentDetails;
import erp.ErpIntegrationService;
import erp.ErpIntegrationService_Service;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.ws.soap.MTOMFeature;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/** Uploads a file with JAX-WS, prints its ID, and downloads it again, both by MTOM. wsimport generates the package erp. */
public class Transfer {
    private static final String WSSE = "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd";

    public static void main(String[] args) throws Exception {
        String wsdl = args[0], user = args[1], password = args[2], source = args[3], target = args[4];
        ErpIntegrationService port =
            new ErpIntegrationService_Service(URI.create(wsdl).toURL()).getErpIntegrationServiceSoapHttpPort(new MTOMFeature());
        ((WSBindingProvider) port).setOutboundHeaders(Headers.create(securityHeader(user, password)));

        DocumentDetails document = new DocumentDetails();
        document.setContent(Files.readAllBytes(Path.of(source)));
        document.setFileName("journal.zip");
        String id = port.uploadFileToUcm(document);
        System.out.println(id);
        Files.write(Path.of(target), port.getDocumentForDocumentId(id).getContent());
    }

    /** Returns a header with a UsernameToken. JAX-WS itself has no WS-Security. */
    private static Element securityHeader(String user, String password) throws Exception {
        Document dom = DocumentBuilderFactory.newInstance().newDocumentBuilder().newDocument();
        Element security = dom.createElementNS(WSSE, "wsse:Security");
        Node token = security.appendChild(dom.createElementNS(WSSE, "wsse:UsernameToken"));
        token.appendChild(dom.createElementNS(WSSE, "wsse:Username")).setTextContent(user);
        token.appendChild(dom.createElementNS(WSSE, "wsse:Password")).setTextContent(password);
        return security;
    }
}
