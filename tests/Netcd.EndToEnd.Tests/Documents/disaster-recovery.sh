# shellcheck shell=bash
# Causes the disasters of docs/disaster-recovery.md. A function runs before the first block under the heading that it is named after.
source "$(dirname "${BASH_SOURCE[0]}")/three-members.sh"

a_data_directory_was_wiped() {
    new_cluster
    stop 2
    rm -r n2.netcd
    start_in_vain 2
}

the_cluster_has_stopped() {
    echo $! >n2.pid # The page has started it.
    lose_two_members
    netcdctl backup --data-dir n1.netcd --backup-dir nightly
}

start_the_recovered_members() {
    start_all
}

members_have_different_histories() {
    lose_two_members
    start_in_vain 2
    mv bucket unmounted
    start 2
    start 3
    healthy 2 3
    await_backup 'to .*revision 1,'
    cp -a unmounted/. bucket
    start_in_vain 1
}

choose_a_side() {
    stop 2 3
}

the_root_password_is_lost() {
    new_cluster
    netcdctl user add root:forgotten
    netcdctl user grant-role root root
    curl http://127.0.0.1:12379/v2/auth/users/root -XPUT -d '{"user":"root","password":"forgotten"}'
    curl http://127.0.0.1:12379/v2/auth/enable -XPUT
    netcdctl --user root:forgotten auth enable
    export NEW_PASSWORD=remembered
}

restart_one_member_with_a_new_certificate() {
    stop 1
}

return_to_the_usual_flags() {
    echo $! >n1.pid # The page has started it.
    stop 1
    start 1
    healthy 1
}
