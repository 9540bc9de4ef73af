"""Runs the container image as the manifest of appliance/container says, and does to the pods what Kubernetes does.

usage: unshare --net --pid --fork --kill-child --mount-proc python3 pods.py DIRECTORY

DIRECTORY is what src/test/bin/container-image has filled. A pod is a network namespace. Each of its containers is process 1 of its own, on a root that cannot
be written.
"""

import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import yaml

LIMIT_SECONDS = 120
WORK = Path(sys.argv[1])
ROOT = WORK / "root"
IMAGE = json.loads((WORK / "image.json").read_text())["OCIv1"]["config"]
MANIFESTS = {document["kind"]: document for document in yaml.safe_load_all(Path("appliance/container/statefulset.yaml").read_text())}
NAME = MANIFESTS["StatefulSet"]["metadata"]["name"]
SERVICE = MANIFESTS["Service"]["metadata"]["name"]
POD = MANIFESTS["StatefulSet"]["spec"]["template"]["spec"]
USER = "{runAsUser}:{runAsGroup}".format(**POD["securityContext"])
ADDRESSES = (f"192.0.2.{number}" for number in itertools.count(10))
KEYS = WORK / "keys"
hosts = {}


def shell(script):
    subprocess.run(["sh", "-euc", script], check=True)


def until(what, condition):
    deadline = time.monotonic() + LIMIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            shell(f"tail -n 20 {WORK}/*.log")
            sys.exit("it never happens that " + what)
        time.sleep(0.5)
    print(what, flush=True)


class Container:
    def __init__(self, name, network, user, command, variables, mounts):
        self.log = WORK / f"{name}.log"
        self.enter = ["env", "-i", *IMAGE["Env"], *variables, "chroot", f"--userspec={user}", ROOT]
        script = [f"mount --bind -o ro {ROOT} {ROOT}", f"mount -t proc proc {ROOT}/proc", f"mount --rbind /dev {ROOT}/dev"]
        script += [f"mount --bind {source} {ROOT}{target}" for target, source in mounts.items()] + ['exec "$@"']
        with self.log.open("a") as log:
            self.parent = subprocess.Popen(["nsenter", "--net", "--target", str(network), "unshare", "--mount", "--pid", "--fork", "sh", "-euc",
                                            "; ".join(script), "sh", *self.enter, *command], stdout=log, stderr=log)
        children = Path(f"/proc/{self.parent.pid}/task/{self.parent.pid}/children")
        until(name + " runs", children.read_text)
        self.pid = int(children.read_text())

    def run(self, *command):
        return subprocess.run(["nsenter", "--net", "--mount", "--pid", "--target", str(self.pid), *self.enter, *command], capture_output=True, text=True)

    def succeeds(self, *command):
        return self.run(*command).returncode == 0

    def stop(self):
        os.kill(self.pid, signal.SIGTERM)
        status = self.parent.wait(LIMIT_SECONDS)
        assert status in (0, 143), f"{status}: {self.log.read_text()}"


class Pod:
    """Each start has another address."""

    def __init__(self, number):
        self.name = f"{NAME}-{number}"
        self.network = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
        self.network.stdout.readline()
        hosts[self.name] = next(ADDRESSES)
        pid = self.network.pid
        shell(f"ip link add p{pid} up master switch type veth peer name eth0 netns {pid}; nsenter --net --target {pid} sh -euc "
              f"'ip address add {hosts[self.name]}/24 dev eth0; ip link set eth0 up; ip link set lo up'")
        (ROOT / "etc/hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{address} {name}.{SERVICE}\n" for name, address in hosts.items()))
        self.containers = [self.start(container) for container in POD["containers"]]
        self.north = self.containers[0]

    def start(self, container):
        mounts = {mount["mountPath"]: WORK / self.name / mount["name"] for mount in container["volumeMounts"]}
        for target, volume in mounts.items():
            (ROOT / target[1:]).mkdir(parents=True, exist_ok=True)
            volume.mkdir(parents=True, exist_ok=True)
            shell(f"chown {USER} {volume}")
        for key, file in {"tls.key": "ovsdb-privkey.pem", "tls.crt": "ovsdb-cert.pem", "ca.crt": "cacert.pem"}.items():
            shell(f"install -m 440 -g {POD['securityContext']['fsGroup']} {KEYS / file} {mounts['/etc/understudy/tls'] / key}")
        variables = [variable["name"] + "=" + variable.get("value", self.name).replace("$(POD_NAME)", self.name) for variable in container["env"]]
        return Container(f"{self.name}-{container['name']}", self.network.pid, USER, container["command"] + container["args"], variables, mounts)

    def await_ready(self):
        for container, manifest in zip(self.containers, POD["containers"]):
            for probe in ("livenessProbe", "readinessProbe"):
                until(f"{self.name} passes the {probe} of {manifest['name']}", lambda: container.succeeds(*manifest[probe]["exec"]["command"]))

    def leads(self):
        return self.north.succeeds("container.sh", "probe", "primary")

    def drain(self):
        for container, manifest in zip(self.containers, POD["containers"]):
            result = container.run(*manifest["lifecycle"]["preStop"]["exec"]["command"])
            assert result.returncode == 0, result.stderr
            assert not container.succeeds(*manifest["readinessProbe"]["exec"]["command"])

    def delete(self):
        for container in self.containers:
            container.stop()
        self.network.kill()


def nbctl(*words):
    return subprocess.run(["ovn-nbctl", "--timeout=20", "--db=tcp:127.0.0.1:6641", *words], capture_output=True, text=True)


def client(certificate, database, pods, *words):
    remotes = ",".join(f"ssl:{hosts[pod.name]}:{dict(nb=6641, sb=6642)[database]}" for pod in pods)
    return subprocess.run([f"ovn-{database}ctl", "--timeout=20", f"--db={remotes}", "-p", f"{certificate}-privkey.pem", "-c", f"{certificate}-cert.pem",
                           "-C", "cacert.pem", *words], cwd=KEYS, capture_output=True, text=True)


def alone():
    """The image's own command and user, with volumes that begin as its directories."""
    mounts = {volume: WORK / volume.replace("/", "-") for volume in IMAGE["Volumes"]}
    for volume, copy in mounts.items():
        shell(f"cp -a {ROOT}{volume} {copy}")
    for switch in ("first", "second"):
        container = Container("alone", os.getpid(), IMAGE["User"], IMAGE["Cmd"], [], mounts)
        until("it takes a write", lambda: nbctl("ls-add", switch).returncode == 0)
        assert "(first)" in nbctl("ls-list").stdout
        container.stop()


def rights(pods):
    """A hypervisor's certificate has its role in the southbound database, and nothing else. A client without TLS has nothing."""
    until("an administrator writes", lambda: client("control", "sb", pods, "init").returncode == 0)
    until("a hypervisor reads", lambda: client("hv1", "sb", pods, "list", "SB_Global").returncode == 0)
    until("its role limits it", lambda: "RBAC" in client("hv1", "sb", pods, "set", "SB_Global", ".", "external_ids:a=b").stderr)
    assert client("hv1", "nb", pods[:1], "--no-leader-only", "ls-list").returncode != 0
    assert subprocess.run(["ovsdb-client", "--timeout=20", "list-dbs", f"tcp:{hosts[pods[0].name]}:6641"], capture_output=True).returncode != 0


def cluster():
    shell(f"mkdir {KEYS}; cd {KEYS}; pki='ovs-pki --dir={KEYS}/pki --log={KEYS}/log'; $pki init; "
          "for name in ovsdb control hv1; do $pki -u req+sign $name controller; done; cp pki/controllerca/cacert.pem .")
    pods = [Pod(number) for number in range(3)]
    for pod in pods:
        pod.await_ready()
    until("the cluster takes a write", lambda: client("control", "nb", pods, "--may-exist", "ls-add", "before").returncode == 0)
    rights(pods)
    leader = next(pod for pod in pods if pod.leads())
    until("the archive shows the write", lambda: "before" in leader.north.run("understudy", "log").stdout)
    leader.drain()
    leader.delete()
    others = [pod for pod in pods if pod is not leader]
    assert any("leadership_transfer" in pod.north.run("ovs-appctl", "-t", "ovsdb-server", "cluster/status", "OVN_Northbound").stdout for pod in others)
    until("the next leader takes a write", lambda: client("control", "nb", others, "--may-exist", "ls-add", "after").returncode == 0)
    for pod in others:
        pod.delete()

    shutil.rmtree(WORK / pods[0].name)
    pods[0].north.log.unlink()
    first = Pod(0)
    until("the first pod, with an empty volume, waits for the others", lambda: "waiting for" in first.north.log.read_text())
    for pod in [Pod(1), Pod(2), first]:
        pod.await_ready()
        switches = client("control", "nb", [pod], "--no-leader-only", "ls-list").stdout
        assert "(before)" in switches and "(after)" in switches, switches


(ROOT / "etc/resolv.conf").write_text("nameserver 127.0.0.1\n")
(ROOT / "etc/hosts").write_text("127.0.0.1 localhost\n")
shell(f"mount --bind {ROOT}/etc/hosts /etc/hosts; mount --bind {ROOT}/etc/resolv.conf /etc/resolv.conf; "
      "ip link set lo up; ip link add switch up type bridge; ip address add 192.0.2.1/24 dev switch")
alone()
cluster()
