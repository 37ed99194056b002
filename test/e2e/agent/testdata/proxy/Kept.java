import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/**
 * Asks by both of Java's clients over connections that they keep, and posts after 100 Continue. The arguments are the server's
 * address, the user name, the password, and a mark for the queries.
 */
public class Kept {
    private static final byte[] MESSAGE =
            "<s:Envelope xmlns:s=\"http://schemas.xmlsoap.org/soap/envelope/\"><s:Body/></s:Envelope>".getBytes(StandardCharsets.UTF_8);

    public static void main(String[] args) throws Exception {
        String ledgers = args[0] + "/fscmRestApi/resources/latest/ledgersLOV?limit=1&n=" + args[3];
        String service = args[0] + "/fscmService/ErpIntegrationService?n=" + args[3];
        String login = "Basic " + Base64.getEncoder().encodeToString((args[1] + ":" + args[2]).getBytes(StandardCharsets.UTF_8));

        HttpClient client = HttpClient.newHttpClient(); // prefers HTTP/2, and asks for it
        for (int i = 0; i < 4; i++) {
            ask(client, request(ledgers + "-client-" + i, login).build());
        }
        for (int i = 0; i < 2; i++) {
            ask(client, request(service + "-client-" + i, login).expectContinue(true).header("Content-Type", "text/xml")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(MESSAGE)).build());
        }

        for (int i = 0; i < 4; i++) {
            finish(open(ledgers + "-connection-" + i, login));
        }
        for (int i = 0; i < 2; i++) {
            HttpURLConnection connection = open(service + "-connection-" + i, login);
            connection.setRequestMethod("POST");
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(MESSAGE.length);
            connection.setRequestProperty("Content-Type", "text/xml");
            connection.setRequestProperty("Expect", "100-Continue");
            connection.getOutputStream().write(MESSAGE);
            finish(connection);
        }
        System.out.println("done");
    }

    private static HttpRequest.Builder request(String address, String login) {
        return HttpRequest.newBuilder(URI.create(address)).timeout(Duration.ofSeconds(30)).header("Authorization", login);
    }

    private static void ask(HttpClient client, HttpRequest request) throws Exception {
        HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException(request + ": " + answer.statusCode() + " " + answer.body());
        }
    }

    private static HttpURLConnection open(String address, String login) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(address).toURL().openConnection();
        connection.setReadTimeout(30_000);
        connection.setRequestProperty("Authorization", login);
        return connection;
    }

    /** Reads an answer to its end, so that its connection is used again. */
    private static void finish(HttpURLConnection connection) throws IOException {
        if (connection.getResponseCode() != 200) {
            throw new IOException(connection.getURL() + ": " + connection.getResponseCode());
        }
        try (var body = connection.getInputStream()) {
            body.readAllBytes();
        }
    }
}
