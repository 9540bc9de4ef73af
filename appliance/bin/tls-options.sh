# shellcheck shell=sh
# Finds the TLS options on a command line of ovsdb-server(1). Sourced, never run.

# Reads the arguments, one a line, and prints each TLS option as --NAME=VALUE. Accepts every form that the server does: the value as a second word, a
# single letter, and a name that is cut short.
tls_options() (
    while IFS= read -r word; do
        found=''
        case $word in
            --) break ;;
            -p*) found=private-key value=${word#-?} ;;
            -c*) found=certificate value=${word#-?} ;;
            -C*) found=ca-cert value=${word#-?} ;;
            --*)
                # Each name follows its shortest abbreviation.
                for option in pr:private-key ce:certificate ca:ca-cert b:bootstrap-ca-cert pe:peer-ca-cert ssl-p:ssl-protocols ssl-ciphers:ssl-ciphers \
                    ssl-ciphersu:ssl-ciphersuites; do
                    case ${word%%=*} in "--${option%:*}"*) ;; *) continue ;; esac
                    case --${option#*:} in "${word%%=*}"*) found=${option#*:} && break ;; esac
                done
                value=${word#*=}
                ;;
        esac
        [ -n "$found" ] || continue
        case $word in -[!-]?* | *=*) ;; *) IFS= read -r value || break ;; esac
        printf '%s\n' "--$found=$value"
    done
)
