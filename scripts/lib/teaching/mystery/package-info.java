/** Selects a hidden fault and grades the student's diagnosis. */
package scripts.lib.teaching.mystery;
