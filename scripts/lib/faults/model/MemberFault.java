package scripts.lib.faults.model;

import java.util.List;

/** The faults on a member of the built-in consumer group: {@code kill-member m-1} and {@code pause-member for 15s}. */
public final class MemberFault extends Fault {
    /**
     * A group whose members a scenario can change. Each method takes null for any member, and returns the affected one.
     */
    public interface Group {
        String addMember() throws Exception;

        String stopMember(String member) throws Exception;

        String killMember(String member) throws Exception;

        String pauseMember(String member) throws Exception;

        String resumeMember() throws Exception;
    }

    private interface Change {
        String apply(Group group, String member) throws Exception;
    }

    public static final Fault STOP_MEMBER = new MemberFault("stop-member", Group::stopMember);
    public static final Fault KILL_MEMBER = new MemberFault("kill-member", Group::killMember);
    public static final Fault PAUSE_MEMBER = new MemberFault("pause-member", Group::pauseMember, Need.CLIENT_SIGNALS);

    private final Change change;

    private MemberFault(String name, Change change, Need... needs) {
        super(name, Effect.CLIENT, needs);
        this.change = change;
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        String member = line.peek().matches("(?i)[a-z_-]*\\d+") ? line.take() : null;
        if (member != null && !member.matches("m-\\d+")) {
            throw line.error("'" + member + "' isn't the name of a group member. Did you mean 'm-"
                    + member.replaceAll("\\D", "") + "'?");
        }
        if (this != PAUSE_MEMBER) {
            return Fault.Request.of(this, member);
        }

        String token = line.take("'for DURATION'");
        if (!token.equals("for")) {
            throw line.error(
                    "'" + token + "' isn't expected here. The '" + line.keyword + "' action needs 'for DURATION'.");
        }
        return Fault.Request.of(this, member).withDuration(line.takeDurationAfter("for"));
    }

    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        String member = change.apply(site.require(Group.class), request.target());
        double seconds = request.duration() == null ? 0 : request.duration().toMillis() / 1e3;
        return new Injection(List.of(), System.nanoTime(), List.of(List.of(member, seconds)));
    }

    /**
     * A generated scenario may omit the duration of a pause. The member then stays paused until its workload resumes
     * it.
     */
    @Override
    public Injection perform(FaultSite site, Fault.Request request) throws Exception {
        Injection injection = super.perform(site, request);
        if (request.duration() != null) {
            try {
                Thread.sleep(request.duration().toMillis());
            } finally {
                site.beginChange(() -> site.require(Group.class).resumeMember());
            }
        }
        return injection;
    }

    @Override
    public String command(FaultTexts texts, Fault.Request request) {
        return text(texts.words(), "command");
    }

    @Override
    protected String messageKey(String part) {
        return part.equals("question") ? "question.member" : super.messageKey(part);
    }
}
