package scripts.crashtest.app.live;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.input.schema.RecordCodec;
import scripts.crashtest.input.schema.RegistryClient;
import scripts.crashtest.input.schema.RegistryServer;
import scripts.lib.core.cli.Cli;

/** The schema registry of one session. */
final class AppRegistry {
    private static final int HTTP_PORT = 80;

    final RecordCodec codec;

    private final RegistrySetup setup;
    private final Optional<RegistryServer> server;

    /** Is empty if the run has no registry. */
    final Optional<URI> url;

    AppRegistry(RegistrySetup setup) throws IOException {
        this.setup = setup;
        server = setup.isUsed() && setup.ownUrl().isEmpty() ? Optional.of(new RegistryServer()) : Optional.empty();
        url = server.map(RegistryServer::url).or(setup::ownUrl);
        codec = new RecordCodec(url.map(own -> new RegistryClient(own, server.isPresent())), setup.outputSchema());
    }

    /** An application that doesn't register its own schemas needs this. */
    void registerOutputSchema(List<String> topics) {
        if (server.isPresent() && setup.outputSchema().isPresent()) {
            topics.forEach(topic -> codec.encoderFor(topic, setup.outputSchema().get()));
        }
    }

    /** Returns the server that a proxy must lead to, if the registry can have a proxy. */
    Optional<InetSocketAddress> reach() {
        return asDependency().map(dependency -> dependency.reach(Cli.INCOMPLETE));
    }

    /** Returns the user's own registry, if it can have a proxy. */
    Optional<DeclaredDependency> ownServer() {
        return asDependency().filter(dependency -> server.isEmpty());
    }

    private Optional<DeclaredDependency> asDependency() {
        return url.filter(own -> setup.hasProxy())
                .map(own -> new ServerAddress(own.getHost(), own.getPort() < 0 ? HTTP_PORT : own.getPort()))
                .map(address -> new DeclaredDependency(RegistrySetup.NAME, address));
    }

    /** Returns the registry's URL, with the address of a proxy if there is one. */
    Optional<String> urlThrough(Optional<ServerAddress> proxy) {
        return url.map(own -> proxy.map(address -> "http://"
                        + (own.getRawUserInfo() == null ? "" : own.getRawUserInfo() + "@") + address + own.getRawPath())
                .orElse(own.toString()));
    }

    void close() {
        server.ifPresent(RegistryServer::close);
    }
}
