package scripts.lib.analysis.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests who may read the dashboard. */
class PageAccessTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final List<String> PATHS = List.of("", "data", "changes");
    private static final int NOBODY = 65534;

    private final ReportRun run = new ReportRun("run");

    @Test
    void onLinuxThePlainUrlAdmitsOnlyTheSameAccount() throws Exception {
        assumeTrue(PageAccess.ofThisSystem() == PageAccess.BY_ACCOUNT, "only Linux shows the owner of a socket");
        boolean canSwitch = System.getProperty("user.name").equals("root") && Files.exists(Path.of("/usr/bin/setpriv"));
        assumeTrue(canSwitch, "acting as another account needs root and setpriv");

        try (LivePage page = new LivePage(List.of(run), 0)) {
            URI address = URI.create(page.address());
            assertEquals("/", address.getPath());
            for (String path : PATHS) {
                assertEquals("200", statusFor(0, address.resolve(path)), path);
                assertEquals("403", statusFor(NOBODY, address.resolve(path)), path);
            }
        }
    }

    @Test
    void elsewhereAPrivateRunNeedsThePrintedUrl() throws Exception {
        try (LivePage page = serveByToken()) {
            URI address = URI.create(page.address());
            for (String path : PATHS) {
                assertEquals(200, status(page.address() + path), path);
                assertEquals(403, status(address.resolve("/") + path), path);
                assertEquals(403, status(address.resolve("/" + UUID.randomUUID() + "/") + path), path);
            }
        }
    }

    @Test
    void elsewhereThePlainUrlWorksUntilTheRunBecomesPrivate() throws Exception {
        run.isPublic = true;
        try (LivePage page = serveByToken()) {
            String plain = URI.create(page.address()).resolve("/data").toString();
            assertEquals(200, status(plain));

            run.isPublic = false;
            assertEquals(403, status(plain));
        }
    }

    private LivePage serveByToken() throws IOException {
        return new LivePage(List.of(run), 0, "--port", PageAccess.BY_TOKEN);
    }

    private static int status(String url) throws Exception {
        var response =
                HTTP.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode();
    }

    private static String statusFor(int account, URI url) throws Exception {
        String script = """
            exec 3<>/dev/tcp/127.0.0.1/%d
            printf 'GET %s HTTP/1.1\\r\\nHost: %s\\r\\n\\r\\n' >&3
            read -t 60 version status reason <&3
            echo $status
            """.formatted(url.getPort(), url.getPath(), url.getAuthority());
        Process client =
                new ProcessBuilder("/usr/bin/setpriv", "--reuid=" + account, "/bin/bash", "-c", script).start();
        return new String(client.getInputStream().readAllBytes(), UTF_8).strip();
    }
}
