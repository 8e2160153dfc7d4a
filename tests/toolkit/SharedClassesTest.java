package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import support.Repository;

/** Lists the classes that are copied into each standalone script, so that adding one is a visible decision. */
class SharedClassesTest {
    private static final Pattern NESTED_TYPE = Pattern.compile("(?m)^    public (?:[a-z]+ )+([A-Z][a-z]\\w+)");

    private static final String IN_EVERY_SCRIPT =
            "ArgumentExpander AwakeClock ClientFile Clients ClusterChoice ClusterNodes ConnectionOptions Contact"
                    + " ControlCharacters Daemons Endpoint EventFile Exit Failures HelpLayout InputParser Invocation"
                    + " KafkaSecrets LabCluster MaskedStream NodeClient NodeView Output PortState Runner SecretValue"
                    + " Secrets ShellWords StandardStream StartCache TerminalWidth TextDecoder";

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "CreateTopic, ConnectedAdmin Numbers Phrases QuorumRequests",
        "PerfTest, EarlierResult LeaderConnections ConnectedAdmin Acks AffectedPartition ByteSize ClientHints"
                + " MinIsrCap MinIsrs Numbers PartitionReplicas PartitionState Phrases QuorumRequests ReleasablePipe"
                + " StallDiagnosis Terminal Coverage EventSink Stall StallMeter",
        "FindController, BrokenPipeDetector ClusterJudge ClusterObserver ClusterState NodeLine"
                + " Observations QuorumRequests QuorumSample QuorumStatus",
        "KillNode, Phrases ConnectedAdmin Await ClusterJudge ClusterObserver ClusterState ImpactModel MinIsrCap"
            + " MinIsrs NodeLine NodeName Observations OperatingSystem PartitionReplicas PartitionState ProgramSecrets"
            + " QuorumRequests QuorumSample QuorumStatus ReleasablePipe SecretPlaces WindowsAcl OwnFiles ProcessStat"
            + " RecordedProcess BrokerSettings LoopbackNames Mismatch Peers PortKnocks VoterPorts SettingsResponse"
            + " Impact StopEvidence StopForecast",
        "WatchIsr, Await ConnectedAdmin AffectedPartition BrokenPipeDetector BrokerState ClusterJudge ClusterObserver"
                + " ClusterState EventSink MinIsrCap MinIsrs NodeLine Observations PartitionReplicas"
                + " PartitionState Phrases QuorumRequests QuorumSample QuorumStatus Reassignments StatusArea",
        "ResilientProducer, EarlierResult LeaderConnections ConnectedAdmin Acks AffectedPartition ClientHints"
                + " EventSink MinIsrCap MinIsrs Numbers OutputQueue PartitionReplicas PartitionState Phrases"
                + " QuorumRequests ReleasablePipe StallDiagnosis Coverage Stall StallMeter"
    })
    void aScriptCarriesOnlyTheListedClasses(String script, String further) throws Exception {
        String source = Files.readString(Repository.ROOT.resolve("scripts/" + script + ".java"));
        Set<String> copied = new TreeSet<>();
        NESTED_TYPE
                .matcher(source.split("// ---- (Requests to the nodes|Kafka's rules)", 2)[1])
                .results()
                .forEach(type -> copied.add(type.group(1)));

        assertEquals(new TreeSet<>(List.of((IN_EVERY_SCRIPT + " " + further).split(" "))), copied);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateTopic", "PerfTest", "FindController", "KillNode", "WatchIsr", "ResilientProducer"})
    void theCallThatTheHeaderNamesIsMadeAboveTheSharedCode(String script) throws Exception {
        String source = Files.readString(Repository.ROOT.resolve("scripts/" + script + ".java"));
        Matcher header =
                Pattern.compile("essential call is[\\s*]+\\{@code ([\\w.]+\\()").matcher(source);
        assertTrue(header.find(), "The header names no essential call.");

        String ownCode = source.substring(source.indexOf("\n@Command"), source.indexOf("// ---- Shared code"));
        String withoutComments = ownCode.replaceAll("(?m)^ *(/?\\*|//).*", "");
        assertTrue(withoutComments.contains(header.group(1)), header.group(1));
    }
}
