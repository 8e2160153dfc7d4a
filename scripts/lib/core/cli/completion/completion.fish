# Completion for kraft-lab in fish: it asks the completion for bash, so that there is one set of rules.
set -g __kraft_lab_bash '@BASH@'

function __kraft_lab_complete
    set -l word (commandline -ct)
    set -l option (string match -r -- '^--[^=]*=' $word)
    set -l value (string replace -- "$option" '' $word)
    set -l answer (bash --norc --noprofile -c "$__kraft_lab_bash"'
        compopt() { [[ $2 == nospace ]] || files=@$2; }
        COMP_LINE=$1 COMP_POINT=${#1} COMP_WORDBREAKS= files=
        _kraft_lab
        printf "%s\n" "${COMPREPLY[@]-$files}"' bash (commandline -cp | string collect))
    switch "$answer"
        case @default
            set answer "$option"(__fish_complete_path $value)
        case @dirnames
            set answer "$option"(__fish_complete_directories $value)
    end
    printf '%s\n' $answer
end

for name in jbang (bash --norc --noprofile -c "$__kraft_lab_bash"'
        for each in $_kraft_lab_installed; do printf "%s\n" "${each%%=*}"; done')
    complete -c $name -f -a '(__kraft_lab_complete)'
end
