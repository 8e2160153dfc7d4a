package scripts.lib.faults.model;

import java.util.List;
import scripts.lib.core.cli.Messages;
import scripts.lib.faults.model.FaultSite.MemberChange;

/** The faults on a member of the built-in consumer group. */
public final class MemberFault extends Fault {
    public static final Fault STOP_MEMBER = new MemberFault("stop-member", MemberChange.STOP, Target.MEMBER);
    public static final Fault KILL_MEMBER = new MemberFault("kill-member", MemberChange.KILL, Target.MEMBER);
    public static final Fault PAUSE_MEMBER =
            new MemberFault("pause-member", MemberChange.PAUSE, Target.MEMBER_FOR_DURATION, Need.CLIENT_SIGNALS);

    private final MemberChange change;

    private MemberFault(String name, MemberChange change, Target target, Need... needs) {
        super(name, target, Effect.CLIENT, needs);
        this.change = change;
    }

    @Override
    public Injection inject(FaultSite site, FaultRequest request) throws Exception {
        String member = site.changeMember(change, request.target());
        double seconds = request.duration() == null ? 0 : request.duration().toMillis() / 1e3;
        return Injection.onClient(List.of(List.of(member, seconds)));
    }

    @Override
    public void revert(FaultSite site, Injection injection) throws Exception {
        site.changeMember(MemberChange.RESUME, null);
    }

    @Override
    public String command(Messages language, String arguments) {
        return text(language, "command");
    }

    @Override
    protected String messageKey(String part) {
        return part.equals("question") ? "question.member" : super.messageKey(part);
    }
}
