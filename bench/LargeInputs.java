package bench;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Times the commands that read records, events or a cluster's state, on large inputs and through the launcher. The
 * commands that generate load have their own benchmarks.
 */
class LargeInputs {
    private static final int WIDE_TOPICS = 3;
    private static final int PARTITIONS_PER_WIDE_TOPIC = 1_000;
    private static final int COPIES = 200;

    private final Commands commands;
    private final int rounds;
    private final int records;

    LargeInputs(Commands commands, int rounds, int records) {
        this.commands = commands;
        this.rounds = rounds;
        this.records = records;
    }

    void measure() throws Exception {
        launch("cluster up --fresh --heap 1g");
        measureRecords();
        measurePartitions();
        measureManyFiles();
    }

    private void measureRecords() throws Exception {
        System.out.printf("%,d records:%n", records);
        launch("create-topic large");
        launch("resilient-producer --topic large --rate 50000 --count " + records
                + " --ledger ledger.jsonl --events events.jsonl");
        launch("resilient-consumer --topic large --group large --until-caught-up"
                + " --ledger consumers.jsonl --events events.jsonl");

        time("check-delivery", "ledger.jsonl");
        time("check-processing", "consumers.jsonl");
        time("check-topic", "--topic large");
        time("check-replicas", "--topic large");
        time("outages", "events.jsonl");
        time("report", "events.jsonl --out report.html");
        time("power-off", "1 --dry-run");
    }

    private void measurePartitions() throws Exception {
        System.out.printf("%,d partitions with three replicas:%n", WIDE_TOPICS * PARTITIONS_PER_WIDE_TOPIC);
        for (int topic = 1; topic <= WIDE_TOPICS; topic++) {
            launch("create-topic wide" + topic + " --timeout 5m --partitions " + PARTITIONS_PER_WIDE_TOPIC);
        }

        time("health", "--restart 1");
        time("watch-leaders", "--once");
        time("nodes", "");
        time("cluster", "status");
        time("completion", "topics");
        time("probe", "--topic wide1 --check-timeout 1m");
        time("check-replicas", "--topic wide1,wide2,wide3,large");
        time("power-off", "1 --dry-run");
    }

    private void measureManyFiles() throws Exception {
        System.out.printf("%d runs of the lab:%n", COPIES);
        launch("cluster delete");
        launch("lab --timeouts fast --records 10000 --out run-0");
        for (int copy = 1; copy < COPIES; copy++) {
            commands.time("cp -r " + commands.home.resolve("run-0") + " " + commands.home.resolve("run-" + copy));
        }

        time("merge-latency", copies("/perf.hlog"));

        // The runs are copies, for which grade exits with 13.
        time("grade", copies("") + " --out grades.html --force; [ $? = 13 ]");
    }

    private static String copies(String suffix) {
        return IntStream.range(0, COPIES)
                .mapToObj(copy -> "run-" + copy + suffix)
                .collect(Collectors.joining(" "));
    }

    private void time(String command, String arguments) throws Exception {
        // The first run creates the command's start cache, if it has one.
        launch(command + " " + arguments);
        Commands.awaitCaches();

        List<Double> seconds = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            seconds.add(launch(command + " " + arguments).wall());
        }
        System.out.printf("  %-18s %s s%n", command, Commands.spread(seconds));
    }

    private Commands.Cost launch(String arguments) throws Exception {
        return commands.time("sh -c 'cd " + commands.home + "; " + commands.jbang() + " " + arguments + "'");
    }
}
