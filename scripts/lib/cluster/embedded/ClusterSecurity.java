//DEPS org.apache.kafka:kafka_2.13:4.4.0

package scripts.lib.cluster.embedded;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.metadata.authorizer.*;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import scripts.lib.core.os.OwnFiles;

/**
 * Who may do what on a cluster with TLS or SASL: the nodes among themselves, and the users admin, producer, consumer.
 * Their keys and passwords are kept in security.properties, for this user alone; the settings of nodes and clients
 * follow from them.
 *
 * <p>Clients log in by SCRAM, or with TLS alone by their certificate. Controllers cannot use SCRAM, whose credentials
 * are in the metadata that they are about to read: among them it is PLAIN, or certificates.
 */
final class ClusterSecurity {
    private static final String NODES = "nodes";
    private static final List<String> USERS = List.of("admin", "producer", "consumer", NODES);
    private static final String SCRAM = "SCRAM-SHA-512";
    private static final String BEGINNING = "#Keys and passwords of this cluster; 'cluster up --fresh' makes others.\n";

    private final ClusterShape.Security kind;
    private final Path file;
    private final Properties secrets = new Properties();

    ClusterSecurity(ClusterShape.Security kind, Path dataDir) {
        this.kind = kind;
        file = dataDir.resolve("security.properties");
    }

    // ---- Keys and passwords ----

    /** Makes new ones. @param isExpired whether the nodes' certificate is to be out of date for clients */
    void create(boolean isExpired) throws Exception {
        if (kind == ClusterShape.Security.NONE) return;
        OwnFiles.requireOurs(file, isOurs());
        for (String name : USERS)
            secrets.put(name + ".password", Uuid.randomUuid().toString());
        if (kind.hasTls()) createCertificates(isExpired);
        OwnFiles.replaceSecret(file, BEGINNING + OwnFiles.text(secrets));
    }

    void delete() throws IOException {
        if (isOurs()) Files.delete(file);
    }

    private boolean isOurs() {
        return OwnFiles.isOurs(file, BEGINNING);
    }

    private void createCertificates(boolean isExpired) throws Exception {
        try (Certificates certificates = new Certificates(file.getParent())) {
            for (String name : kind.hasSasl() ? List.of(NODES) : USERS) {
                certificates.issue(name, isExpired && name.equals(NODES));
                secrets.put(name + ".key", certificates.key(name));
                secrets.put(name + ".certificate", certificates.certificate(name));
            }
            secrets.put("authority", certificates.authority());
        }
    }

    private String secret(String name) throws IOException {
        if (secrets.isEmpty()) {
            OwnFiles.requireAlone(file);
            try (Reader reader = Files.newBufferedReader(file)) {
                secrets.load(reader);
            }
        }
        return secrets.getProperty(name);
    }

    /** Returns the users as kafka-storage's --add-scram takes them. */
    List<String> scramUsers() throws IOException {
        List<String> users = new ArrayList<>();
        for (String name : kind.hasSasl() ? USERS : List.<String>of()) {
            users.add(SCRAM + "=[name=" + name + ",password=" + secret(name + ".password") + "]");
        }
        return users;
    }

    // ---- Settings ----

    /**
     * Returns what a node's server.properties needs for it.
     *
     * @param hasLinks whether the nodes have a listener for each other
     */
    String ofNode(boolean hasLinks) throws IOException {
        Properties settings = new Properties();
        String client = protocol();
        String controller = kind.hasTls() ? "SSL" : client;
        String nodes = hasLinks ? ",NODES:" + client : "";
        settings.put("listener.security.protocol.map", "CLIENT:" + client + nodes + ",CONTROLLER:" + controller);
        if (kind == ClusterShape.Security.NONE) return OwnFiles.text(settings);
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:" + NODES + ";User:admin");
        if (kind.hasTls()) {
            settings.putAll(certificate(NODES));
            // Trusted by itself, a certificate is accepted among the nodes even when it is out of date.
            settings.put("ssl.truststore.certificates", secret("authority") + secret(NODES + ".certificate"));
            settings.put("ssl.client.auth", "required");
            settings.put("listener.name.client.ssl.client.auth", kind.hasSasl() ? "none" : "required");
            settings.put("ssl.principal.mapping.rules", "RULE:^CN=([^,]+).*$/$1/");
        }
        if (kind.hasSasl()) {
            settings.put("sasl.enabled.mechanisms", SCRAM);
            settings.put("sasl.mechanism.inter.broker.protocol", SCRAM);
            for (String listener : hasLinks ? List.of("client", "nodes") : List.of("client"))
                settings.put(
                        "listener.name." + listener + ".scram-sha-512.sasl.jaas.config",
                        login("scram.Scram", NODES, ""));
        }
        if (controller.equals("SASL_PLAINTEXT")) {
            String accepted = " user_" + NODES + "=\"" + secret(NODES + ".password") + "\"";
            settings.put("sasl.mechanism.controller.protocol", "PLAIN");
            settings.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
            settings.put("listener.name.controller.plain.sasl.jaas.config", login("plain.Plain", NODES, accepted));
        }
        return OwnFiles.text(settings);
    }

    /** Returns the client properties of a user. */
    String ofClient(String user, String bootstrap) throws IOException {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("security.protocol", protocol());
        if (kind.hasSasl()) {
            settings.put("sasl.mechanism", SCRAM);
            settings.put("sasl.jaas.config", login("scram.Scram", user, ""));
        }
        if (kind.hasTls()) {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.certificates", secret("authority"));
        }
        if (kind == ClusterShape.Security.TLS) settings.putAll(certificate(user));
        return OwnFiles.text(settings);
    }

    private String protocol() {
        String transport = kind.hasTls() ? "SSL" : "PLAINTEXT";
        return kind.hasSasl() ? "SASL_" + transport : transport;
    }

    private Map<String, String> certificate(String name) throws IOException {
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.truststore.type",
                "PEM",
                "ssl.keystore.key",
                secret(name + ".key"),
                "ssl.keystore.certificate.chain",
                secret(name + ".certificate") + secret("authority"));
    }

    private String login(String module, String user, String more) throws IOException {
        return "org.apache.kafka.common.security." + module + "LoginModule required username=\"" + user
                + "\" password=\"" + secret(user + ".password") + "\"" + more + ";";
    }

    // ---- Rights ----

    /** Returns the records that permit the producer to write and the consumer to read, in all topics and groups. */
    List<ApiMessageAndVersion> rights() {
        if (kind == ClusterShape.Security.NONE) return List.of();
        List<ApiMessageAndVersion> rights = new ArrayList<>();
        for (AclOperation operation : List.of(AclOperation.WRITE, AclOperation.DESCRIBE)) {
            rights.add(right("producer", ResourceType.TOPIC, operation));
            rights.add(right("producer", ResourceType.TRANSACTIONAL_ID, operation));
        }
        for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
            rights.add(right("consumer", type, AclOperation.READ));
            rights.add(right("consumer", type, AclOperation.DESCRIBE));
        }
        return rights;
    }

    private static ApiMessageAndVersion right(String user, ResourceType type, AclOperation operation) {
        ResourcePattern all = new ResourcePattern(type, "*", PatternType.LITERAL);
        var entry = new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW);
        StandardAcl right = StandardAcl.fromAclBinding(new AclBinding(all, entry));
        return new ApiMessageAndVersion(new StandardAclWithId(Uuid.randomUuid(), right).toRecord(), (short) 0);
    }
}
