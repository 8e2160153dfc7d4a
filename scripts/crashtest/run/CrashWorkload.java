package scripts.crashtest.run;

import java.util.List;
import scripts.crashtest.app.live.AppSession;
import scripts.lib.experiments.engine.Workload;

/** Presents the period loop and the real application to the engine. */
record CrashWorkload(PeriodLoop loop, AppSession session) implements Workload {
    @Override
    public void start() throws Exception {
        loop.start();
    }

    @Override
    public List<Object> parts() {
        return loop.parts();
    }

    @Override
    public void stop() throws Exception {
        loop.stop();
    }

    @Override
    public void abort() throws Exception {
        session.close();
    }
}
