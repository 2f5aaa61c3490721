#!/usr/bin/python3
"""lock_kinds_test.py LOCKSTEP [TEST...]: semaphores, read-write locks and quorums as workers."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP = sys.argv.pop(1)
APPLICATION = """duration = "4s"
services.postgres = "postgres"
app = {{ command = "/usr/bin/python3 read_write.py {}", replicas = 3 }}
"""
PATTERNS = """[holds]
lines = ["take: holds writing {key} as {who}", "release: releases writing {key} as {who}"]
shared_lines = ["take: holds reading {key} as {who}", "release: releases reading {key} as {who}"]
"""


def result_of(target, faults, *options, project=""):
    with tempfile.TemporaryDirectory() as directory:
        shutil.copytree(Path(__file__).parent / "workers", directory, dirs_exist_ok=True)
        if project:
            Path(directory, target).write_text(project)
        command = [LOCKSTEP, "test", target if project else "/usr/bin/python3 -S " + target,
                   "--quick", "--json", "-q", "-j1", "--faults", faults, *options]
        return json.loads(subprocess.run(command, cwd=directory, stdout=subprocess.PIPE).stdout)


class Case(unittest.TestCase):
    def expect(self, result, status, *findings):
        found = [finding["id"] for finding in result.get("findings", [])]
        self.assertEqual([result["status"], *found], [status, *findings], result)
        return result["findings"][0] if findings else None


class Semaphores(Case):
    def test_a_correct_one_is_a_risk_with_the_margin_of_its_lease(self):
        result = result_of("semaphore.py 2 5 2", "pause,client-crash")
        self.assertAlmostEqual(self.expect(result, "risk", "pause")["margin"]["safe"], 4e9,
                               delta=4e8)

    def test_one_holder_too_many_is_a_bug(self):
        result = result_of("semaphore.py 3 5", "none", "--set", "permits=2")
        self.assertIn("more than 2", self.expect(result, "bug", "two-holders")["result"])

    def test_a_single_leaked_permit_is_found(self):
        result = result_of("semaphore.py 3 1e9 3", "client-crash")
        leak = self.expect(result, "bug", "permit-leak")
        self.assertRegex(leak["cause"], "crashed.* lost 1 of 3 permits")
        self.assertIn("expiry", leak["fix"]["text"])
        self.expect(result_of("semaphore.py 3 5 3", "client-crash"), "pass")

    def test_permits_that_never_run_out_are_no_pass(self):
        self.expect(result_of("semaphore.py 3 5 3", "none", "--clients", "3"), "unknown")

    def test_an_undeclared_one_gets_no_invented_cause(self):
        finding = self.expect(result_of("semaphore.py 2 5", "none"), "bug", "two-holders")
        self.assertIn("not known", finding["cause"])
        self.assertIn("permits", finding["cause"])
        self.expect(result_of("semaphore.py 2 5", "none", "--set", "permits=2"), "pass")

    def test_the_file_declares_permits_by_name(self):
        project = """duration = "3s"
            services.redis = "redis"
            app = { command = "/usr/bin/python3 -S semaphore.py 2 5", replicas = 3 }
            holds.permits = { "*" = 1, "jo*" = 2 }"""
        self.expect(result_of("lockstep.toml", "none", project=project), "pass")


class ReadWriteLocks(Case):
    def result(self, arguments, holds="", faults="none"):
        return result_of("lockstep.toml", faults, project=APPLICATION.format(arguments) + holds)

    def test_readers_and_a_downgrade_pass(self):
        self.expect(self.result("lines"), "pass")
        self.expect(self.result("", PATTERNS), "pass")

    def test_a_writer_among_readers_is_a_bug(self):
        self.expect(self.result("wrong", PATTERNS), "bug", "two-holders")

    def test_shared_advisory_locks_are_inferred(self):
        result = self.result("")
        self.expect(result, "pass")
        self.assertIn("pg_advisory_lock_shared", str(result["inferred"]))


class Leases(Case):
    def test_two_of_five_servers_are_no_majority(self):
        result = result_of("quorum.py 2", "pause", "--service", "redis:5")
        self.assertIn("2 of 5 servers", self.expect(result, "bug", "two-holders")["cause"])

    def test_waiters_that_keep_the_keys_of_a_failed_attempt_get_stuck_with_each_seed(self):
        options = ["client-crash", "--service", "redis:5", "--clients", "2"]
        for seed in "1234":
            self.expect(result_of("keeps_votes.py", *options, "--seed", seed), "bug", "stuck-lock")
        self.expect(result_of("keeps_votes.py undo", *options), "pass")

    def test_drift_fails_once_the_work_no_longer_fits_the_lease(self):
        result = result_of("quorum.py 3", "clock-drift", "--service", "redis:5")
        margin = self.expect(result, "risk", "clock-drift")["margin"]["safe"] / 1e9
        # That takes a client that is a third slower, or servers that are half as fast again.
        self.assertTrue(0.3 < margin < 0.6, margin)

    def test_the_repair_of_a_missing_expiry_is_not_blamed_for_a_pause(self):
        finding = self.expect(result_of("quorum.py 1 repair", "pause"), "risk", "pause")
        self.assertIn("fencing", finding["fix"]["text"])
        self.assertAlmostEqual(finding["margin"]["safe"], 3e9, delta=3e8)

    def test_the_margins_of_a_renewed_lease_are_what_remains_before_a_renewal(self):
        faults = ["pause", "partition", "server-clock-jump", "clock-drift"]
        result = result_of("renewer.py", ",".join(faults), "--clients", "2")
        margins = {one["id"]: one["margin"]["safe"] / 1e9 for one in result["findings"]}
        for fault in faults[:3]:
            self.assertTrue(0.15 < margins[fault] <= 0.4, margins)
        self.assertTrue(0.15 < margins["clock-drift"] <= 0.25, margins)

    def test_a_clock_jump_is_a_risk_although_the_holder_soon_notices_its_loss(self):
        for seed in "123":
            result = result_of("frequent_renewer.py", "server-clock-jump", "--clients", "2",
                               "--seed", seed)
            margin = self.expect(result, "risk", "server-clock-jump")["margin"]["safe"]
            self.assertAlmostEqual(margin, 1.9e9, delta=1e8)

    def test_a_hidden_lease_that_is_renewed_may_be_shorter_than_the_hold(self):
        result = result_of("hidden_renewer.py", "pause", "--clients", "2", "--set", "lease=2s")
        finding = self.expect(result, "risk", "pause")
        self.assertEqual(finding["margin"]["safe"], 1.4e9)
        self.assertEqual(finding["mechanism"], "taken-over")


class Uses(Case):
    """No program prints `wants`."""

    def gaps(self, result):
        return [gap["id"] for gap in result["gaps"]]

    def test_a_schedule_with_a_long_period_meets_a_rival_and_a_dead_holder(self):
        self.expect(result_of("uses.py every_two_minutes 3", "pause,client-crash"), "risk", "pause")
        self.expect(result_of("uses.py every_two_minutes", "client-crash"), "bug", "stuck-lock")

    def test_a_leader_may_keep_its_lock_but_not_beyond_its_death(self):
        self.expect(result_of("uses.py leader 3", "client-crash,connection-reset"), "pass")
        self.expect(result_of("uses.py leader", "client-crash"), "bug", "stuck-lock")

    def test_a_job_that_runs_once_is_not_accused_and_passes_if_that_is_declared(self):
        result = result_of("uses.py migration", "client-crash")
        self.expect(result, "unknown")
        self.assertIn("possible-deadlock", self.gaps(result))
        self.expect(result_of("uses.py migration", "client-crash", "--set", "turns=once"), "pass")

    def test_work_that_runs_out_is_no_stuck_lock(self):
        self.expect(result_of("uses.py eight_jobs 3", "client-crash"), "unknown")

    def test_holders_that_wait_for_each_other_are_stuck(self):
        self.expect(result_of("uses.py opposite_orders", "pause"), "bug", "stuck-lock")

    def test_a_lock_that_is_lost_without_a_fault_is_a_bug(self):
        result = result_of("uses.py leader_whose_renewals_do_nothing 4", "none")
        self.assertIn("renewals", self.expect(result, "bug", "lost-lock")["cause"])

    def test_renewals_must_cover_every_part_of_a_hold_but_may_have_a_limit(self):
        result = result_of("uses.py job_with_early_stop 3", "long-work")
        self.assertIn("stopped renewing", self.expect(result, "bug", "two-holders")["cause"])
        self.expect(result_of("uses.py job_with_limit 3", "long-work"), "risk", "long-work")


class SeveralLocks(Case):
    def test_two_right_locks_pass_and_each_gets_a_crash(self):
        result = result_of("uses.py two_locks 3", "client-crash")
        self.expect(result, "pass")
        trials = {one["point"]: one["made_trials"] for one in result["coverage"]["by_point"]}
        self.assertEqual(trials["client has reported a hold"], 3)

    def test_the_cause_of_a_stuck_lock_is_not_the_hold_of_another(self):
        finding = self.expect(result_of("uses.py two_locks", "client-crash"), "bug", "stuck-lock")
        self.assertEqual(finding["mechanism"], "holder-died")

    def test_a_lock_that_each_client_names_after_itself_is_not_tested(self):
        result = result_of("uses.py lock_of_its_own 3", "client-crash")
        self.expect(result, "unknown")
        self.assertEqual([gap["id"] for gap in result["gaps"]], ["no-shared-lock"])
        self.assertIn("report:client-?", result["unknown"])

    def test_a_lock_that_the_observation_missed_gets_its_faults(self):
        self.expect(result_of("uses.py lease_beside_file_lock 3", "pause"), "risk", "pause")

    def test_a_lock_for_each_job_passes_unless_a_rare_kind_gets_stuck(self):
        self.expect(result_of("uses.py jobs 3", "client-crash"), "pass")
        self.expect(result_of("uses.py jobs_of_two_kinds 3", "client-crash"), "bug", "stuck-lock")

    def test_the_locks_of_a_queue_pass_beside_another_lock(self):
        self.expect(result_of("uses.py jobs_from_queue 3", "client-crash"), "pass")


class RequestedRuns(Case):
    def test_are_made_without_faults_too(self):
        result = result_of("uses.py two_locks 3", "none", "--runs", "7")
        self.expect(result, "pass")
        self.assertGreaterEqual(result["runs"], 7)

    def test_have_different_seeds(self):
        result = result_of("uses.py rare_start_that_breaks_the_lock 3", "none", "--runs", "200")
        self.expect(result, "bug", "two-holders")

    def test_cannot_pass_if_the_budget_ends_first(self):
        result = result_of("uses.py two_locks 3", "none", "--runs", "100000", "--budget", "5s")
        self.expect(result, "unknown")
        self.assertIn("missing-runs", [gap["id"] for gap in result["gaps"]])


class JumpsOverAHiddenLease(Case):
    def finding(self, *jumps, program="hidden_renewer.py"):
        """Each jump has its seconds after the first grant, and its size in seconds."""
        scenario = f"""schema_version = 2
            lock = "program"
            clients = 2
            duration = "4s"
            lock_settings.lease = "2s"
            programs.command = "/usr/bin/python3 -S {program}"
            """
        for after, size in jumps:
            scenario += f"""
                [[faults]]
                kind = "clock-jump"
                targets = ["client-1", "client-2"]
                step = "granted"
                after = "{after}s"
                amount = {size * 10**9}"""
        result = result_of("run.toml", "saved", project=scenario)
        return self.expect(result, "risk", "client-clock-jump")

    def test_a_rival_that_breaks_the_lock_has_taken_it_over(self):
        finding = self.finding((2.02, 4))
        self.assertEqual(finding["mechanism"], "taken-over")
        self.assertIn("fencing", finding["fix"]["text"])

    def test_unseen_reads_and_renewals_are_not_explained_as_a_race_or_long_work(self):
        finding = self.finding((2.02, 4), program="opaque_renewer.py")
        self.assertRegex(finding["cause"], "jumped.*not known")

    def test_two_jumps_that_fail_only_together_give_no_margin_for_one(self):
        self.assertAlmostEqual(self.finding((0.1, 2))["margin"]["safe"], 1.45e9, delta=1e8)
        self.assertIsNone(self.finding((0.1, 1), (0.2, 1)).get("margin"))


class LateRivals(Case):
    def finding(self, arguments, fault="pause"):
        project = f"""duration = "2s"
            settle = "0s"
            services.redis = "redis"
            load = [{{ post = "/tickets", interval = "300ms" }}]
            invariant = [{{ redis = "LRANGE seats 0 -1", each = "at most once" }}]
            [app]
            command = "/usr/bin/python3 -S try_once.py {arguments}"
            replicas = 2
            ready.port = 8000"""
        return self.expect(result_of("lockstep.toml", fault, project=project), "risk", fault)

    def test_rivals_do_not_queue_behind_a_replica_with_a_slow_reply(self):
        self.assertIn("lease", self.finding("", "long-work")["cause"])

    def test_an_expired_lease_is_the_cause_although_no_rival_waits(self):
        finding = self.finding("")
        self.assertRegex(finding["cause"], "3 s lease on lock expired.*They fail if")
        self.assertEqual(finding["margin"]["safe"], 2.9e9)

    def test_their_time_of_arrival_does_not_widen_the_margin_of_a_hidden_lease(self):
        finding = self.finding("hidden")
        self.assertIn("They fail if", finding["cause"])
        self.assertEqual(finding["margin"]["safe"], 2.9e9)


if __name__ == "__main__":
    lacks_sandbox = subprocess.run(["unshare", "-Urmpf", "--mount-proc", "true"]).returncode != 0
    if lacks_sandbox and os.environ.get("LOCKSTEP_REQUIRE_PROGRAMS", "0") == "0":
        print("skipped: needs user namespaces")
        sys.exit(77)
    unittest.main()
