package scripts.lib.analysis.report;

/** What a check found, or what else is known of a run, in a few words of its own. */
record StatusLine(Severity tone, String words) {}
