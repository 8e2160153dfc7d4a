/** The sources of find-controller, which asks the metadata quorum for its leader. */
package scripts.lib.steps.findcontroller;
