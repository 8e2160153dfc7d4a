package scripts.lib.faults.model;

/** Kills a node, a rack or all nodes, and removes the data that they haven't flushed: {@code power-off rack:a torn}. */
public final class PowerFault extends NodeFault {
    public static final Fault POWER_OFF = new PowerFault();

    /** Makes a power cut leave a part of the first lost batch on the disk. */
    private static final String TORN = "torn";

    private PowerFault() {
        super("power-off", Effect.POWER_LOSS, Need.EMBEDDED_NODES);
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        String hint =
                "a node ID, controller, leader:TOPIC-PARTITION, rack:NAME, all, or a name defined earlier with 'as'";
        String allowed = "all|rack:\\S+|random|" + NodeSyntax.NODE_REGEX + "|" + NodeSyntax.SINGLE_ROLE_REGEX;
        Fault.Request request = Fault.Request.of(this, NodeSyntax.parseNode(line, hint, allowed));
        return NodeSyntax.parseModifiers(line, line.peek().equals(TORN) ? request.withText(line.take()) : request);
    }

    @Override
    protected Injection breakNodes(ClusterSite cluster, Fault.Request request) throws Exception {
        return cluster.powerOff(request.target(), TORN.equals(request.text()));
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        return request.target().equals("all")
                ? text(texts.words(), "title", texts.words().text("who.every"))
                : super.title(texts, request);
    }

    @Override
    public String command(FaultTexts texts, Fault.Request request) {
        return name + " " + texts.toArguments(request.target()) + (TORN.equals(request.text()) ? " --torn" : "")
                + " --force";
    }
}
