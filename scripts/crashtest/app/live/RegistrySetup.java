package scripts.crashtest.app.live;

import java.net.URI;
import java.util.Optional;
import scripts.crashtest.input.schema.SchemaFile;

/**
 * Says which schema registry a run uses.
 *
 * @param ownUrl the user's registry, which replaces the built-in one
 * @param outputSchema is registered for the output topics, or decodes them if there is no registry
 */
public record RegistrySetup(boolean isUsed, Optional<URI> ownUrl, Optional<SchemaFile> outputSchema) {
    public static final String NAME = "registry";

    /** A certificate wouldn't match a proxy's address, so a registry with TLS gets none, and can't have an outage. */
    public boolean hasProxy() {
        return isUsed && ownUrl.filter(url -> url.getScheme().equals("https")).isEmpty();
    }
}
