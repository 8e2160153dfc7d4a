package scripts.lib.clients.group;

import scripts.lib.core.util.Daemons;

/** A member in a thread of this JVM. */
final class MemberThread implements RunningMember {
    private final GroupMember member;
    private final Thread thread;

    /** @param failed gets what ended it, if it did not leave */
    MemberThread(GroupMember member, Thread.UncaughtExceptionHandler failed) {
        this.member = member;
        thread = Daemons.named(member.id).newThread(member);
        thread.setUncaughtExceptionHandler(failed);
        thread.start();
    }

    @Override
    public void leave() {
        member.leave();
    }

    @Override
    public void rejoinAfterFirstAssignment() {
        member.rejoinAfterFirstAssignment();
    }

    @Override
    public boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public void join(long timeoutMs) throws InterruptedException {
        thread.join(timeoutMs);
    }
}
