package support;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/** A mock identity provider on the loopback interface. It issues one signed token, and publishes its public key. */
public final class OAuthProvider implements AutoCloseable {
    public static final String ISSUER = "test-provider";
    public static final String AUDIENCE = "kafka";

    private static final int KEY_BITS = 2_048;
    private static final Duration TOKEN_LIFETIME = Duration.ofDays(1);

    public final String token;

    private final KeyPair keys;
    private final HttpServer server;

    public OAuthProvider() throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(KEY_BITS);
        keys = generator.generateKeyPair();
        token = signToken();

        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("localhost"), 0), 0);
        serve("/token", "{\"access_token\":\"" + token + "\"}");
        serve("/keys", keySet());
        server.start();
    }

    public String tokenUrl() {
        return url("/token");
    }

    public String keysUrl() {
        return url("/keys");
    }

    /** Returns a key in the PEM format, with which a client can sign its assertions. */
    public String privateKey() {
        String key = Base64.getEncoder().encodeToString(keys.getPrivate().getEncoded());
        return "-----BEGIN PRIVATE KEY-----\n" + key + "\n-----END PRIVATE KEY-----\n";
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private String url(String path) {
        return "http://localhost:" + server.getAddress().getPort() + path;
    }

    private void serve(String path, String json) {
        byte[] body = json.getBytes(UTF_8);
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    private String signToken() throws GeneralSecurityException {
        long nowSeconds = Instant.now().getEpochSecond();
        String header = "{\"alg\":\"RS256\",\"kid\":\"1\"}";
        String claims = "{\"sub\":\"user\",\"iss\":\"%s\",\"aud\":\"%s\",\"iat\":%s,\"exp\":%s}"
                .formatted(ISSUER, AUDIENCE, nowSeconds, nowSeconds + TOKEN_LIFETIME.toSeconds());
        String content = encode(header.getBytes(UTF_8)) + "." + encode(claims.getBytes(UTF_8));

        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(content.getBytes(UTF_8));
        return content + "." + encode(signature.sign());
    }

    private String keySet() {
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        return "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"1\",\"n\":\"%s\",\"e\":\"%s\"}]}"
                .formatted(
                        encode(key.getModulus().toByteArray()),
                        encode(key.getPublicExponent().toByteArray()));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
