package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("It changes the JVM's compiler directives.")
class OptimizingCompilerTest {
    private static String diagnose(String command) throws JMException {
        ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
        return String.valueOf(ManagementFactory.getPlatformMBeanServer().invoke(commands, command, null, null));
    }

    private static int countExclusions() throws JMException {
        return diagnose("compilerDirectivesPrint").split("Exclude:true", -1).length - 1;
    }

    /** The JVM reports a directive that it can't read only in the command's result. */
    @Test
    void theJvmAcceptsTheDirective() throws Exception {
        int before = countExclusions();

        OptimizingCompiler.turnOff();

        try {
            assertEquals(before + 1, countExclusions());
        } finally {
            diagnose("compilerDirectivesRemove");
        }
    }
}
