package scripts.crashtest.app.live;

import java.nio.file.Path;

/**
 * Where an application's files go.
 *
 * @param run receives the instances' logs and state directories
 * @param cluster the data directory of the cluster, which only one run at a time can have
 */
public record AppDirectories(Path run, Path cluster) {}
