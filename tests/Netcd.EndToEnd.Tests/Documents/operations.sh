# shellcheck shell=bash
# Causes the failures of docs/operations.md. A function runs before the first block under the heading that it is named after.
source "$(dirname "${BASH_SOURCE[0]}")/three-members.sh"
start_all

when_a_member_is_down() {
    stop 3
    healthy 1 2
}

a_member_was_added_with_a_wrong_url() {
    start 3
    healthy 3
    netcdctl member add n4 --peer-urls http://127.0.0.1:32481
}

an_ip_address_has_changed() {
    stop 3
}
