package support;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves a directory over HTTP on the loopback address, and records the paths that clients ask for. */
public final class FileServer implements AutoCloseable {
    private static final int NO_BODY = -1;

    public final List<String> requested = new CopyOnWriteArrayList<>();
    public final List<String> missing = new CopyOnWriteArrayList<>();

    private final Path directory;
    private final HttpServer server;

    public FileServer(Path directory) throws IOException {
        this.directory = directory;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    /** Returns the URL of the directory, which ends with a slash. */
    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        Path file = directory.resolve(path.substring(1)).normalize();
        requested.add(path);

        try (exchange) {
            if (file.startsWith(directory) && Files.isRegularFile(file)) {
                exchange.sendResponseHeaders(200, Files.size(file) == 0 ? NO_BODY : Files.size(file));
                Files.copy(file, exchange.getResponseBody());
            } else {
                missing.add(path);
                exchange.sendResponseHeaders(404, NO_BODY);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
