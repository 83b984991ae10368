namespace Netcd.Ctl.CommandLine;

/// <summary>Generates the completion script for each shell.</summary>
/// <remarks>
/// Each script embeds the table from <see cref="CompletionCommand"/> and looks up the commands typed so far. Words that are not in the
/// table are keys and values, and are skipped. Flags are offered only after a dash. If there is nothing to offer, the shell offers
/// files.
/// </remarks>
internal static class CompletionScript
{
    public static string Bash(IEnumerable<(string Typed, string Next)> table) =>
        LookupFunction(table) + """
        _netcdctl() {
            local word typed="" next="" filter="-*"
            _netcdctl_next ""
            for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                case "$word" in -*) continue ;; esac
                if _netcdctl_next "${typed:+$typed }$word"; then typed="${typed:+$typed }$word"; fi
            done
            case "${COMP_WORDS[COMP_CWORD-1]}" in -*) _netcdctl_next "${COMP_WORDS[COMP_CWORD-1]}" ;; esac
            case "${COMP_WORDS[COMP_CWORD]}" in -*) filter="" ;; esac
            COMPREPLY=($(compgen -X "$filter" -W "$next" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        complete -o default -F _netcdctl netcdctl

        """;

    /// <summary>Generates a script that works both when sourced and as a file <c>_netcdctl</c> in the <c>fpath</c>.</summary>
    public static string Zsh(IEnumerable<(string Typed, string Next)> table) =>
        "#compdef netcdctl\n" + LookupFunction(table) + """
        _netcdctl() {
            local word typed="" next=""
            _netcdctl_next ""
            for word in "${(@)words[2,CURRENT-1]}"; do
                if [[ "$word" = -* ]]; then continue; fi
                if _netcdctl_next "${typed:+$typed }$word"; then typed="${typed:+$typed }$word"; fi
            done
            if [[ "$words[CURRENT-1]" = -* ]]; then _netcdctl_next "$words[CURRENT-1]"; fi
            local -a offered=(${=next})
            if [[ "$words[CURRENT]" != -* ]]; then offered=(${offered:#-*}); fi
            compadd -a -- offered || _files
        }
        if [ "${funcstack[1]}" = _netcdctl ]; then
            _netcdctl "$@"
        else
            if ! (( $+functions[compdef] )); then autoload -Uz compinit && compinit; fi
            compdef _netcdctl netcdctl
        fi

        """;

    /// <param name="table">The completion table.</param>
    /// <param name="descriptions">The description that fish shows next to each word.</param>
    public static string Fish(IEnumerable<(string Typed, string Next)> table, IEnumerable<(string Word, string Meaning)> descriptions) =>
        $$"""
        function __netcdctl_next
            switch "$argv[1]"
        {{string.Concat(table.Select(line => $"        case '{line.Typed}'\n            string split -n ' ' -- '{line.Next}'\n"))}}        case '*'
                    return 1
            end
        end
        function __netcdctl_meaning
            switch "$argv[1]"
        {{string.Concat(descriptions.DistinctBy(line => line.Word).Select(line => $"        case '{line.Word}'\n            echo '{Quoted(line.Meaning)}'\n"))}}    end
        end
        function __netcdctl
            set -l words (commandline -opc)
            set -l typed ''
            set -l next (__netcdctl_next '')
            for word in $words[2..-1]
                if not string match -q -- '-*' $word; and set -l more (__netcdctl_next (string trim -- "$typed $word"))
                    set typed (string trim -- "$typed $word")
                    set next $more
                end
            end
            if string match -q -- '-*' $words[-1]; and set -l more (__netcdctl_next $words[-1])
                set next $more
            end
            if not string match -q -- '-*' (commandline -ct)
                set next (string match -v -- '-*' $next)
            end
            for word in $next
                printf '%s\t%s\n' $word (__netcdctl_meaning $word)
            end
            if not string match -q -- (commandline -ct)'*' $next
                __fish_complete_path (commandline -ct)
            end
        end
        complete -c netcdctl -e
        complete -c netcdctl -f -a '(__netcdctl)'

        """;

    public static string PowerShell(IEnumerable<(string Typed, string Next)> table) =>
        $$"""
        Register-ArgumentCompleter -Native -CommandName netcdctl -ScriptBlock {
            param($word, $line, $position)
            $table = @{
        {{string.Concat(table.Select(entry => $"        '{entry.Typed}' = '{entry.Next}'\n"))}}    }
            $typed = ''
            $last = ''
            foreach ($element in $line.CommandElements | Select-Object -Skip 1) {
                if ($element.Extent.EndOffset -ge $position) { break }
                $last = "$element"
                $longer = "$typed $element".Trim()
                if ($last -notlike '-*' -and $table.ContainsKey($longer)) { $typed = $longer }
            }
            $next = if ($last -like '-*' -and $table.ContainsKey($last)) { $table[$last] } else { $table[$typed] }
            $next -split ' ' |
                Where-Object { $_ -and $_.StartsWith("$word") -and ($_ -notlike '-*' -or "$word" -like '-*') } |
                ForEach-Object { [System.Management.Automation.CompletionResult]::new($_) }
        }

        """;

    /// <summary>Generates the table as a bash and zsh function that stores the candidates in <c>next</c>.</summary>
    private static string LookupFunction(IEnumerable<(string Typed, string Next)> table) =>
        $$"""
        _netcdctl_next() {
            case "$1" in
        {{string.Concat(table.Select(line => $"        '{line.Typed}') next='{line.Next}' ;;\n"))}}        *) return 1 ;;
            esac
        }

        """;

    private static string Quoted(string text) =>
        text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "\\'", StringComparison.Ordinal).Replace(
            "`", "", StringComparison.Ordinal);
}
