package scripts.crashtest.app.filter;

import java.net.InetSocketAddress;

/** Decides about the connections of one process tree. The connecting thread waits meanwhile. */
public interface ConnectJudge {
    enum Answer {
        ALLOW,
        /** The call fails as if nothing listened at the address. */
        NO_SERVER,
        FORBID
    }

    /** Is called before the first process starts, unless the system has no filter. */
    void onFilterInstalled();

    Answer judge(InetSocketAddress destination);

    /** The system hides this process's memory, and with it the destination. */
    Answer judgeHidden(ProcessHandle process);

    /** The process was built for another kind of processor, so the filter can't tell its system calls apart. */
    Answer judgeForeign(ProcessHandle process);
}
