package scripts.lib.analysis.report;

/** One item in the list below a headline, which gives the result of a check or another fact about the run. */
record StatusLine(Severity severity, String text) {
    String withoutPeriod() {
        return text.replaceFirst("\\.$", "");
    }
}
