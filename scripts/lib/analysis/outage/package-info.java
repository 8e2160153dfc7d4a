/** Attributes stalls to faults and splits them into phases. */
package scripts.lib.analysis.outage;
