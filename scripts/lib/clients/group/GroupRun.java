package scripts.lib.clients.group;

import java.io.IOException;
import java.util.*;
import scripts.lib.core.cli.Cli;

/** The members of a group that run here, each in a thread or in a process of its own. */
public final class GroupRun {
    private static final long LEAVE_MS = 30_000;

    interface Maker {
        RunningMember start(String id) throws IOException;
    }

    private final Maker maker;
    private final Map<String, RunningMember> members = new LinkedHashMap<>();

    GroupRun(Maker maker) {
        this.maker = maker;
    }

    /** Starts one more member. @return its name */
    public synchronized String add() throws IOException {
        String id = "m-" + (members.size() + 1);
        members.put(id, maker.start(id));
        return id;
    }

    /** Returns the first member that runs. Throws an Exit if none does. */
    public synchronized String firstAlive() {
        return members.entrySet().stream()
                .filter(member -> member.getValue().isAlive())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new Cli.Exit(1, "No member of the group is running."));
    }

    /** Returns a member that can be killed and frozen. Throws an Exit if it is a thread, or unknown. */
    public synchronized MemberProcess process(String id) {
        if (members.get(id) instanceof MemberProcess process) return process;
        throw new Cli.Exit(2, "The group has no member " + id + " running as a separate process.");
    }

    /** Has a member leave, and waits until it has. */
    public void leave(String id) throws InterruptedException {
        RunningMember member;
        synchronized (this) {
            member = members.get(id);
        }
        member.leave();
        member.join(LEAVE_MS);
    }

    synchronized void rejoinAfterFirstAssignment(Set<String> ids) {
        ids.forEach(id -> members.get(id).rejoinAfterFirstAssignment());
    }

    /** Has all leave at once, and waits until they have. */
    void leaveAll() throws InterruptedException {
        List<RunningMember> all;
        synchronized (this) {
            all = List.copyOf(members.values());
        }
        all.forEach(RunningMember::leave);
        for (RunningMember member : all) member.join(LEAVE_MS);
    }
}
