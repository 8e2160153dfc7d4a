/** Takes the application through a scenario, one period for each fault. {@link Families} lists the faults. */
package scripts.crashtest.run;
