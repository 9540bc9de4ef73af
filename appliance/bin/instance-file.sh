# shellcheck shell=sh disable=SC2154 # Who sources this has set configuration, and has die.
# Reads the file of an instance as people save and annotate it: with the byte order mark and the line ends of other systems, with quotes around a value,
# and with a comment behind it. Sourced, never run.

# Ends, and says what is wrong in which line.
malformed() {
    die "$configuration, line $number: $1"
}

# Sets value to what $1 means: without quotes around it, and without a comment behind it, which begins with a # after blanks.
read_value() {
    case $1 in
        \"* | \'*)
            value=${1#?}
            quote=${1%"$value"}
            rest=${value#*"$quote"}
            [ "$rest" != "$value" ] || malformed "the quotation mark $quote is not closed"
            value=${value%"$quote$rest"}
            rest=${rest#"${rest%%[![:blank:]]*}"}
            case $rest in '' | '#'*) ;; *) malformed "'$rest' follows the closing quotation mark" ;; esac
            ;;
        *)
            value=${1%%[[:blank:]]#*}
            value=${value%"${value##*[![:blank:]]}"}
            ;;
    esac
}

# Sets value to the option in line $1 as one word. Blanks may stand between an option and its value, as on a command line.
read_option() {
    option=${1%%[[:blank:]=]*}
    rest=${1#"$option"}
    case $option:$rest in
        --*:[[:blank:]]* | -?:[[:blank:]]*)
            rest=${rest#"${rest%%[![:blank:]]*}"}
            case $rest in '' | '#'*) value=$option && return ;; esac
            read_value "$rest"
            case $option in --*) value=$option=$value ;; *) value=$option$value ;; esac
            ;;
        *=*) read_value "${1#*=}" && value=${1%%=*}=$value ;;
        *) read_value "$1" ;;
    esac
}

# Prints what the file says: one option, or one database, a line.
instance_lines() {
    number=0 byte_order_mark=$(printf '\357\273\277') carriage_return=$(printf '\r')
    while read -r line || [ -n "$line" ]; do
        number=$((number + 1))
        [ $number != 1 ] || line=${line#"$byte_order_mark"}
        line=${line%"$carriage_return"}
        case $line in
            *"$carriage_return"*) malformed "there is a carriage return in the middle: save the file with the line ends of Unix" ;;
            '' | '#'*) continue ;;
            -*) read_option "$line" ;;
            # The name of a file may look as if a comment came after it.
            *) value=$line && { [ -e "$line" ] || read_value "$line"; } ;;
        esac
        printf '%s\n' "$value"
    done < "$configuration"
}
