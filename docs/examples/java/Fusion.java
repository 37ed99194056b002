// This example needs JDK 17 and Gson. On Debian, install default-jdk-headless and libgoogle-gson-java.
//
// To try it, start `make dev` in the source, and run these commands in a second terminal. They print the first ledger that matches the
// filter. To try tokens, first give gl-prod a signer.
//
//     EXAMPLES="$PWD/docs/examples" && source bin/dev.env
//     keytool -importcert -noprompt -alias pod -file "$CA" -keystore trust.p12 -storepass changeit
//     echo 'LedgerId>0' | java -cp /usr/share/java/gson.jar -Djavax.net.ssl.trustStore=trust.p12 \
//         -Djavax.net.ssl.trustStorePassword=changeit "$EXAMPLES/java/Fusion.java" "$MOUNT/creds/gl-prod"
//
// The trust store is only for a private CA. It replaces the usual CAs for Vault too, so also import Vault's CA into it.
//
// The class has these limits, besides those in docs/consumers.md:
//
// - Only a 401 counts as a rejection, although a timeout or a SOAP fault may hide one. The proxy of docs/proxy.md counts those too.
// - The Vault token is not renewed. To run for longer than its TTL, point VAULT_ADDR at a Vault Proxy (../vault-proxy/proxy.hcl), and
//   set VAULT_TOKEN to an empty string.
// - Calls fail while Vault is down, once ttl has passed. They also fail if a standby node redirects instead of forwarding.
//
// In Spring, make the class a singleton bean. To use Spring's login to Vault, let the method read call VaultOperations.read with the same
// path and query.
//
// In a translation to .NET, set Headers.Authorization on each request, leave the handler's Credentials unset, and turn off
// AllowAutoRedirect.

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/** Calls Oracle with the token or the password at a path in Vault. */
public class Fusion {
    // Never add an Authenticator, because the JDK would repeat a refused password.
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();
    private final URI vault;
    private final boolean usesToken;
    private JsonObject credential;
    private Instant readAgain;
    private Instant refusedAt; // when Oracle refused the password, until that is resolved

    public Fusion(String path) {
        vault = URI.create(System.getenv("VAULT_ADDR") + "/v1/" + path).normalize();
        usesToken = path.matches(".*/token/[^/]+");
    }

    // This is synchronized, because parallel requests with a wrong password would lock the account.
    public synchronized JsonObject get(String resource, Map<String, String> query) throws Exception {
        if (!usable() || Instant.now().isAfter(readAgain)) {
            refresh();
        }
        if (!usable()) {
            throw new IOException("the password is refused or being replaced, so it was not sent");
        }
        var url = new StringJoiner("&", field("rest_api_url") + resource + "?", "");
        query.forEach((name, value) -> url.add(name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8)));
        var response = send(url.toString(), "Authorization", authorization(), credential.get("timeout").getAsLong());
        if (response.statusCode() == 401 && usesToken) {
            read("?min_ttl=1h"); // A plain read would return the same token.
        } else if (response.statusCode() == 401) {
            refusedAt = Instant.now();
            refresh();
        }
        if (response.statusCode() != 200) {
            throw new IOException("Oracle answered " + response.statusCode());
        }
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private boolean usable() {
        if (credential == null || refusedAt != null) {
            return false;
        }
        return usesToken || Set.of("usable", "verified").contains(field("password_state"));
    }

    private String authorization() {
        if (usesToken) {
            return "Bearer " + field("token");
        }
        String login = field("username") + ":" + field("password");
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    private void refresh() throws Exception {
        if (refusedAt == null) {
            read(usesToken ? "" : "?watch=true");
            return;
        }
        // Report the refusal, so that the engine checks the password.
        String version = field("credential_version");
        long age = Duration.between(refusedAt, Instant.now()).toSeconds();
        read("?watch=true&refused_logins=1&refused_version=" + version + "&refused_age=" + age);
        if (!field("credential_version").equals(version) || field("password_state").equals("verified")) {
            refusedAt = null;
        }
    }

    private void read(String query) throws Exception {
        // Reading an access token can take 36 seconds.
        var response = send(vault + query, "X-Vault-Token", System.getenv("VAULT_TOKEN").strip(), 45);
        if (response.statusCode() != 200) {
            throw new IOException("Vault answered " + response.statusCode() + ": " + response.body().strip());
        }
        credential = JsonParser.parseString(response.body()).getAsJsonObject().getAsJsonObject("data");
        readAgain = Instant.now().plusSeconds(credential.get("ttl").getAsLong());
    }

    private String field(String name) {
        return credential.get(name).getAsString();
    }

    private HttpResponse<String> send(String url, String header, String value, long seconds) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url)).header(header, value).build();
        var response = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        try {
            return response.get(seconds, TimeUnit.SECONDS); // A request's own timeout does not cover the body.
        } finally {
            response.cancel(true);
        }
    }

    public static void main(String[] args) {
        var fusion = new Fusion(args[0]);
        var lines = new Scanner(System.in, StandardCharsets.UTF_8);
        int status = 0;
        while (lines.hasNextLine()) {
            try {
                var query = Map.of("q", lines.nextLine().strip(), "limit", "1", "onlyData", "true");
                System.out.println(fusion.get("ledgersLOV", query));
            } catch (Exception error) {
                System.err.println("error: " + error);
                status = 1;
            }
        }
        System.exit(status);
    }
}
