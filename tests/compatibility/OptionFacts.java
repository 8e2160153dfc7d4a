package compatibility;

import java.util.Locale;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Extracts facts from a command's picocli model, without the hidden options, which no manual shows. */
final class OptionFacts {
    private OptionFacts() {}

    static Facts of(CommandSpec model) {
        Facts facts = new Facts();
        for (OptionSpec option : model.options()) {
            if (option.hidden()) {
                continue;
            }

            for (String name : option.names()) {
                add(facts, name, option);
            }
        }
        for (PositionalParamSpec parameter : model.positionalParameters()) {
            add(facts, "parameter " + parameter.index().min(), parameter);
        }
        return facts;
    }

    private static void add(Facts facts, String name, ArgSpec argument) {
        facts.add(name + " arity", argument.arity());
        if (argument.completionCandidates() != null) {
            for (String choice : argument.completionCandidates()) {
                facts.add(name + " choices", choice.toLowerCase(Locale.ROOT));
            }
        }
    }
}
