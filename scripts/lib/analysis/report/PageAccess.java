package scripts.lib.analysis.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import scripts.lib.core.os.TcpSockets;

/**
 * Keeps the other accounts on this machine out of the dashboard, which shows the user's files and whatever was read
 * with the user's credentials.
 */
enum PageAccess {
    /** Only the user's own processes may connect, so the URL contains no secret. */
    BY_ACCOUNT,

    /** The client's account is unknown, so the URL contains a random token. */
    BY_TOKEN;

    /** The kernel may skip a row of its table of sockets if other connections close while the table is read. */
    private static final int LOOKUP_ATTEMPTS = 3;

    /** The token is in the path, because a browser would send a cookie to every other port of this machine too. */
    private static final String TOKEN_PATH = "/" + UUID.randomUUID() + "/";

    /** In WSL, the browser runs on Windows, and its connections don't belong to the user's Linux account. */
    static PageAccess ofThisSystem() {
        boolean isWsl =
                System.getProperty("os.version").toLowerCase(Locale.ROOT).contains("microsoft");
        return TcpSockets.areVisible() && !isWsl ? BY_ACCOUNT : BY_TOKEN;
    }

    /** Returns the path of the URL that the user gets. */
    String rootPath() {
        return this == BY_TOKEN ? TOKEN_PATH : "/";
    }

    /** Returns the requested path without the token, or nothing if this client must not see the runs. */
    Optional<String> admit(HttpExchange request, List<ReportRun> runs) {
        String path = request.getRequestURI().getPath();
        if (this == BY_ACCOUNT) {
            return isFromOwnAccount(request) ? Optional.of(path) : Optional.empty();
        }

        String start = path.substring(0, Math.min(path.length(), TOKEN_PATH.length()));
        if (MessageDigest.isEqual(TOKEN_PATH.getBytes(UTF_8), start.getBytes(UTF_8))) {
            return Optional.of("/" + path.substring(start.length()));
        }
        return runs.stream().allMatch(run -> run.isPublic) ? Optional.of(path) : Optional.empty();
    }

    String refusal() {
        return this == BY_ACCOUNT
                ? "This dashboard belongs to another account. Open it from the account that started it."
                : "This URL lacks the dashboard's token. Open the URL shown in the terminal.";
    }

    private static boolean isFromOwnAccount(HttpExchange request) {
        return IntStream.range(0, LOOKUP_ATTEMPTS)
                .anyMatch(
                        attempt -> TcpSockets.isFromOwnAccount(request.getLocalAddress(), request.getRemoteAddress()));
    }
}
