package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.calls.ServerAddress;

/** These tests only classify addresses, and connect to none of them. */
class ServerPolicyTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        127.0.0.1:5432             |                  |                                  | ALLOWED
        [::1]:5432                 |                  |                                  | ALLOWED
        127.0.0.1:9093             |                  |                                  | FORBIDDEN
        203.0.113.7:5432           |                  |                                  | FORBIDDEN
        [::ffff:203.0.113.7]:5432  |                  |                                  | FORBIDDEN
        [2001:db8::7]:5432         |                  |                                  | FORBIDDEN
        203.0.113.7:7777           |                  |                                  | ONLY_AT_START
        203.0.113.7:5432           | --allow-address  | 203.0.113.7:5432                 | ALLOWED
        [::ffff:203.0.113.7]:9092  | --allow-address  | 203.0.113.7:9092                 | ALLOWED
        [2001:db8:0:0:0:0:0:7]:80  | --allow-address  | [2001:db8::7]:80                 | ALLOWED
        203.0.113.7:6379           | --allow-address  | 203.0.113.7:5432                 | FORBIDDEN
        203.0.113.7:5432           | command          | postgresql+psycopg2://203.0.113.7/db | ALLOWED
        203.0.113.7:5432           | command          | env PORT=8080 DB_HOST=203.0.113.7 | ALLOWED
        203.0.113.7:5432           | command          | jdbc:postgresql://203.0.113.7/db | ALLOWED
        203.0.113.7:3306           | command          | mysql://me:pw@203.0.113.7/a      | ALLOWED
        203.0.113.7:6379           | command          | mysql://203.0.113.7/a            | FORBIDDEN
        203.0.113.7:5432           | command          | postgres://203.0.113.7:5433/db   | FORBIDDEN
        203.0.113.7:7777           | command          | --db=203.0.113.7:7777            | ALLOWED
        203.0.113.7:3306           | command          | DB_HOST=203.0.113.7              | ALLOWED
        203.0.113.7:9092           | command          | --brokers=203.0.113.7:9092       | FORBIDDEN
        203.0.113.7:6379           | --output-command | redis-cli -h 203.0.113.7 keys x  | ALLOWED
        203.0.113.7:6379           | --output-command | psql -h 203.0.113.7 -p 5433      | FORBIDDEN
        203.0.113.7:9092           | --output-command | kcat -b 203.0.113.7:9092         | ALLOWED
        203.0.113.8:9092           | --output-command | kcat -b 203.0.113.7:9092         | FORBIDDEN
        127.0.0.1:9094             | --output-command | kcat -b 127.0.0.1:9093           | ALLOWED
        """)
    void aRemoteServerOrAnotherClusterMustBeNamed(
            String server, String option, String value, ServerPolicy.Access expected) throws Exception {
        OfflineSession session = option == null || option.equals("command")
                ? new OfflineSession(directory, List.of("true", String.valueOf(value)))
                : new OfflineSession(directory, option, value);
        try {
            var destination = ServerAddress.parse(server, "the test").resolve().get(0);

            assertEquals(expected, session.newPolicy(OwnNetworks::contain).accessTo(destination, true));
        } finally {
            session.close();
        }
    }

    @Test
    void everyAddressOfThisMachineIsLocal() throws Exception {
        for (InetAddress own : NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .toList()) {
            assertTrue(OwnNetworks.contain(InetAddress.getByAddress(own.getAddress())), own.toString());
        }
    }

    @Test
    void aBridgeIsLocalOnlyIfAllItsPortsLeadToContainers() throws Exception {
        addPort("pods", "veth1", 5, 4);
        addPort("lan", "veth2", 7, 6);
        addPort("lan", "eth0", 2, 2);
        Files.createFile(addPort("office", "vlan10", 8, 2).resolve("lower_eth0"));

        assertTrue(OwnNetworks.isContainerBridge(directory.resolve("pods")));
        assertTrue(OwnNetworks.isContainerBridge(directory.resolve("docker0")));
        for (String device : List.of("lan", "office", "eth0", "unknown0")) {
            assertFalse(OwnNetworks.isContainerBridge(directory.resolve(device)), device);
        }
    }

    private Path addPort(String bridge, String name, int index, int link) throws Exception {
        Files.createDirectories(directory.resolve(bridge).resolve("brif").resolve(name));
        Path port = Files.createDirectories(directory.resolve(name));
        Files.writeString(port.resolve("ifindex"), index + "\n");
        Files.writeString(port.resolve("iflink"), link + "\n");
        return port;
    }
}
