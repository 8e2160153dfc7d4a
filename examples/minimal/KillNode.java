///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS com.github.docker-java:docker-java-core:3.7.1
//DEPS com.github.docker-java:docker-java-transport-zerodep:3.7.1

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;

/** Step 5 kills a node of compose/compose.yaml. Run it as: jbang KillNode.java NODE_ID */
void main(String[] args) throws IOException {
    if (args.length != 1 || !args[0].matches("\\d+")) {
        fail("Name the node by its ID.");
    }

    var config = DefaultDockerClientConfig.createDefaultConfigBuilder().build();
    var connection = new ZerodepDockerHttpClient.Builder()
            .dockerHost(config.getDockerHost())
            .sslConfig(config.getSSLConfig())
            .connectionTimeout(Duration.ofSeconds(5))
            .responseTimeout(Duration.ofSeconds(15))
            .build();

    try (DockerClient docker = DockerClientImpl.getInstance(config, connection)) {
        // A name could belong to any project, so both labels must match.
        List<Container> running = docker.listContainersCmd()
                .withLabelFilter(Map.of("com.docker.compose.project", "kraft-lab", "kraft-lab.node", args[0]))
                .exec();
        if (running.size() != 1) {
            fail("The lab's Compose project has no running node " + args[0] + ".");
        }

        // SIGKILL gives the node no time to hand its partitions over, as in a crash.
        Container node = running.getFirst();
        docker.killContainerCmd(node.getId()).withSignal("SIGKILL").exec();
        String name = node.getNames()[0].substring(1);
        IO.println("Killed node " + args[0] + ". To bring it back, run: docker start " + name);
    } catch (RuntimeException e) {
        fail("Docker didn't kill the node: " + e.getMessage());
    }
}

void fail(String message) {
    System.err.println(message);
    System.exit(1);
}

// What goes wrong in a failure: If another node is already down, this kill loses the quorum, and writes with
// acks=all stop. scripts/KillNode.java first predicts which partitions would fail, and asks for --force. It can also
// stop or pause a node, in or outside Docker.
