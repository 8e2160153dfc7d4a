package scripts.lib.teaching.mystery;

import java.io.InputStream;
import java.io.PrintWriter;

/**
 * The streams through which a student answers the questions.
 *
 * @param lines receives complete lines, and may hold text back until the line ends
 * @param prompts receives the prompt, and must show it although its line hasn't ended
 */
public record MysteryConsole(InputStream in, PrintWriter lines, PrintWriter prompts) {}
