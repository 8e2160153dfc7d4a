package scripts.crashtest.faults.dependencies;

import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Exemptions;
import scripts.crashtest.history.Op;

/** @param used true if the application connected to the dependency's proxy before the first fault */
@Op("dependency-use")
public record DependencyUse(String name, String address, boolean used) implements Entry {
    @Override
    public void exempt(Exemptions exemptions, int period) {
        exemptions.allowHandover();
    }
}
