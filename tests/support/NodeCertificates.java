package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Creates the key stores valid.p12 and expired.p12 for nodes on 127.0.0.1, whose certificates share an authority. */
public final class NodeCertificates {
    public static final String STORE_PASSWORD = "test-only";

    private NodeCertificates() {}

    /** Returns the settings of a client that trusts the authority. */
    public static Path create(Path directory) throws Exception {
        Path authority = directory.resolve("authority.p12");
        keytool(authority, "-genkeypair -alias authority -keyalg EC -dname CN=authority -ext bc:c -startdate -9d");
        for (String name : List.of("valid", "expired")) {
            Path store = Files.copy(authority, directory.resolve(name + ".p12"));
            keytool(
                    store,
                    "-genkeypair -alias node -keyalg EC -dname CN=node -ext san=ip:127.0.0.1 -signer authority"
                            + " -startdate -2d -validity " + (name.equals("valid") ? 9 : 1));
            keytool(store, "-delete -alias authority");
        }

        return Files.write(
                directory.resolve("client settings.properties"),
                List.of(
                        "security.protocol=SSL",
                        "ssl.truststore.location=" + authority,
                        "ssl.truststore.password=" + STORE_PASSWORD));
    }

    private static void keytool(Path store, String arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of(arguments.split(" ")));
        command.addAll(List.of("-keystore", store.toString(), "-storepass", STORE_PASSWORD));

        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = keytool.inputReader().lines().collect(Collectors.joining("\n"));
        assertEquals(0, keytool.waitFor(), output);
    }
}
