/** The sources of resilient-producer, which sends numbered records through failures. */
package scripts.lib.steps.resilientproducer;
