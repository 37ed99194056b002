package fusion

import (
	"encoding/xml"
	"html"
	"net/http"
	"strings"
)

// serviceDescription returns the WSDL or XML schema of ErpIntegrationService that r requests, or false for any other request. The
// WSDL imports operationsSchema, which imports documentSchema. All URLs in these documents are absolute.
func serviceDescription(r *http.Request) (text string, ok bool) {
	if r.Method != http.MethodGet || !isERPService(r.URL.Path) {
		return "", false
	}

	switch schema := queryOf(r).Get("XSD"); {
	case strings.EqualFold(r.URL.RawQuery, "wsdl"):
		text = erpWSDL
	case schema == "ErpIntegrationService.xsd":
		text = operationsSchema
	case schema == "/META-INF/wsdl/DocumentDetails.xsd":
		text = documentSchema
	default:
		return "", false
	}

	address := "https://" + html.EscapeString(r.Host) + erpService
	return xml.Header + strings.NewReplacer("{address}", address, "{namespace}", erpNamespace, "{types}", erpTypes).Replace(text), true
}

const erpWSDL = `<wsdl:definitions name="ErpIntegrationService" targetNamespace="{namespace}" xmlns:tns="{namespace}" xmlns:types="{types}"
    xmlns:wsdl="http://schemas.xmlsoap.org/wsdl/" xmlns:soap="http://schemas.xmlsoap.org/wsdl/soap/">
  <wsdl:types>
    <xsd:schema xmlns:xsd="http://www.w3.org/2001/XMLSchema">
      <xsd:import namespace="{types}" schemaLocation="{address}?XSD=ErpIntegrationService.xsd"/>
    </xsd:schema>
  </wsdl:types>
  <wsdl:message name="uploadFileToUcm"><wsdl:part name="parameters" element="types:uploadFileToUcm"/></wsdl:message>
  <wsdl:message name="uploadFileToUcmResponse"><wsdl:part name="parameters" element="types:uploadFileToUcmResponse"/></wsdl:message>
  <wsdl:message name="getDocumentForDocumentId"><wsdl:part name="parameters" element="types:getDocumentForDocumentId"/></wsdl:message>
  <wsdl:message name="getDocumentForDocumentIdResponse"><wsdl:part name="parameters" element="types:getDocumentForDocumentIdResponse"/></wsdl:message>
  <wsdl:portType name="ErpIntegrationService">
    <wsdl:operation name="uploadFileToUcm">
      <wsdl:input message="tns:uploadFileToUcm"/><wsdl:output message="tns:uploadFileToUcmResponse"/>
    </wsdl:operation>
    <wsdl:operation name="getDocumentForDocumentId">
      <wsdl:input message="tns:getDocumentForDocumentId"/><wsdl:output message="tns:getDocumentForDocumentIdResponse"/>
    </wsdl:operation>
  </wsdl:portType>
  <wsdl:binding name="ErpIntegrationServiceSoapHttp" type="tns:ErpIntegrationService">
    <soap:binding style="document" transport="http://schemas.xmlsoap.org/soap/http"/>
    <wsdl:operation name="uploadFileToUcm">
      <soap:operation soapAction="{namespace}uploadFileToUcm"/>
      <wsdl:input><soap:body use="literal"/></wsdl:input><wsdl:output><soap:body use="literal"/></wsdl:output>
    </wsdl:operation>
    <wsdl:operation name="getDocumentForDocumentId">
      <soap:operation soapAction="{namespace}getDocumentForDocumentId"/>
      <wsdl:input><soap:body use="literal"/></wsdl:input><wsdl:output><soap:body use="literal"/></wsdl:output>
    </wsdl:operation>
  </wsdl:binding>
  <wsdl:service name="ErpIntegrationService">
    <wsdl:port name="ErpIntegrationServiceSoapHttpPort" binding="tns:ErpIntegrationServiceSoapHttp">
      <soap:address location="{address}"/>
    </wsdl:port>
  </wsdl:service>
</wsdl:definitions>
`

const operationsSchema = `<xsd:schema targetNamespace="{types}" elementFormDefault="qualified"
    xmlns:erp="{namespace}" xmlns:xsd="http://www.w3.org/2001/XMLSchema">
  <xsd:import namespace="{namespace}" schemaLocation="{address}?XSD=/META-INF/wsdl/DocumentDetails.xsd"/>
  <xsd:element name="uploadFileToUcm">
    <xsd:complexType><xsd:sequence><xsd:element name="document" type="erp:DocumentDetails"/></xsd:sequence></xsd:complexType>
  </xsd:element>
  <xsd:element name="uploadFileToUcmResponse">
    <xsd:complexType><xsd:sequence><xsd:element name="result" type="xsd:string"/></xsd:sequence></xsd:complexType>
  </xsd:element>
  <xsd:element name="getDocumentForDocumentId">
    <xsd:complexType><xsd:sequence><xsd:element name="documentId" type="xsd:string"/></xsd:sequence></xsd:complexType>
  </xsd:element>
  <xsd:element name="getDocumentForDocumentIdResponse">
    <xsd:complexType><xsd:sequence><xsd:element name="result" type="erp:DocumentDetails"/></xsd:sequence></xsd:complexType>
  </xsd:element>
</xsd:schema>
`

const documentSchema = `<xsd:schema targetNamespace="{namespace}" elementFormDefault="qualified" xmlns:xsd="http://www.w3.org/2001/XMLSchema">
  <xsd:complexType name="DocumentDetails">
    <xsd:sequence>
      <xsd:element name="Content" type="xsd:base64Binary"/>
      <xsd:element name="FileName" type="xsd:string" minOccurs="0"/>
    </xsd:sequence>
  </xsd:complexType>
</xsd:schema>
`
