# Tab completion for kraft-lab in fish. It runs the bash completion script, so that all shells share the same rules.
set -g __kraft_lab_bash '@BASH@'

function __kraft_lab_complete
    # If the current word has the form --option=value, split it after the equals sign.
    set -l word (commandline -ct)
    set -l option (string match -r -- '^--[^=]*=' $word)
    set -l value (string replace -- "$option" '' $word)

    # The stub for compopt records a request for file or directory names. If there are no other matches, bash prints
    # that request as @default or @dirnames.
    set -l matches (bash --norc --noprofile -c "$__kraft_lab_bash"'
        compopt() { [[ $2 == nospace ]] || files=@$2; }
        COMP_LINE=$1 COMP_POINT=${#1} COMP_WORDBREAKS= files=
        _kraft_lab
        printf "%s\n" "${COMPREPLY[@]-$files}"' bash (commandline -cp | string collect))

    switch "$matches"
        case @default
            set matches "$option"(__fish_complete_path $value)
        case @dirnames
            set matches "$option"(__fish_complete_directories $value)
    end
    printf '%s\n' $matches
end

# Register the completion for jbang and for the installed commands of kraft-lab.
for name in jbang (bash --norc --noprofile -c "$__kraft_lab_bash"'
        for pair in $_kraft_lab_installed; do printf "%s\n" "${pair%%=*}"; done')
    complete -c $name -f -a '(__kraft_lab_complete)'
end
