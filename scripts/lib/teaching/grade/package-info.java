/** Reads submitted runs and checks their consistency. */
package scripts.lib.teaching.grade;
