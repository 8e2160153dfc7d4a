package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.Lab;

/** Tests that no difference from a golden file is missed, and compares a lab that no other test runs. */
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class GoldenTest {
    private static List<String> differences(String golden, String seen) throws Exception {
        return Golden.of(golden.replace('\'', '"')).differences(Golden.of(seen.replace('\'', '"')));
    }

    @Test
    void whatIsMissingNewOrOfAnotherTypeIsNamed() throws Exception {
        String golden = """
            {'type':'ack','source':'lab','offset':1,'at':{'ms':0.5},'isr':[1,2],'notes':[]}
            {'type':'end','more':null}
            {'type':'end'}
            """;
        String seen = """
            {'type':'ack','source':'perf','offset':'1','at':{'us':500},'isr':[],'notes':['any']}
            {'type':'ack','source':'perf','offset':'1','isr':[],'notes':[]}
            {'type':'fault'}
            """;
        assertEquals(List.of(), differences(golden, golden.replace("0.5", "1").replace(",'more':null", "")));
        assertEquals(
                List.of(
                        "ack: source is [\"perf\"], not [\"lab\"]",
                        "ack: offset is [string], not [integer]",
                        "ack: at is missing in some",
                        "ack/at: ms is missing",
                        "ack/at: us is new",
                        "missing: end",
                        "new: fault"),
                differences(golden, seen));
    }

    @Tag("lab")
    @Tag("nightly")
    @Test
    @AvoidsDefaultPorts
    void aLabThatCutsThePower() throws Exception {
        Path out = TestCluster.HOME.resolve("power-cut-one");
        String lab = "--scenario power-cut-one --timeouts fast --records 2000 --rate 50 --out " + out + " --data-dir "
                + TestCluster.HOME.resolve("power-cut-one-data");
        TestCluster.Run run = TestCluster.run(Lab::run, lab.split(" ")).exits(0);
        Golden.compare("lab-power-cut-one", run.code(), out);
        assertEquals(
                "power-cut-one",
                JSON.std.mapFrom(out.resolve("verdict.json").toFile()).get("scenario"));
    }
}
