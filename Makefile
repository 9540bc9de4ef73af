# The two commands of a fresh machine are `make run` and `make test`; `make help` lists the rest.
# Every target needs JDK 25 and Maven and says so when one is missing.

export MVN ?= mvn
PORT ?= 6640
FORKS ?= 4
TAG =
BENCHMARK = server
# Maven only starts other programs, so optimizing its own code would waste CPU time.
export MAVEN_OPTS ?= -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
ifdef UNDERSTUDY_JAVA
export JAVA_HOME := $(UNDERSTUDY_JAVA:/bin/java=)
endif

define HELP
Build and run:
  run               serve a sample database from a pair, on PORT=$(PORT) and the next port
  demo-failover     kill a pair's active server and count lost writes (SERVERS=peer for Open vSwitch)
  lab *             run a three-node Pacemaker cluster on this machine
  build             compile into target/ and build the class archives
  packages          build the .deb and the .rpm in target/
  release           build the packages, a tarball, an SBOM and checksums in target/release (SIGNING_KEY=)
  man               regenerate docs/man
  class-lists       regenerate the class lists for the class archives
  clean             remove target/

Test (docs/testing.md):
  test *            run the untagged tests, FORKS=$(FORKS) classes at a time; with TAG=long, the long ones instead
  test-all *        run the gate, as CI does: the untagged tests, lint and the long tests
  release-check *   test the packages, the manual, the newest Open vSwitch, Pacemaker, upgrades and faults (SUITES=)
  explore *         run one random harness or fuzzer with fresh seeds (HARNESS=, MINUTES=20, SEED=, OPTIONS=)
  lint              run the compiler's warnings and Error Prone

Measure (docs/performance.md):
  bench *           run one benchmark (BENCHMARK=$(BENCHMARK); BENCHMARK=help lists them and their variables)

* needs root
endef

help:
	@:$(info $(HELP))

run: tools target/understudy.jar
	@exec appliance/bin/sample $(PORT)

demo-failover: build
	@exec src/test/bin/demo-failover $(SERVERS)

lab: build
	@src/test/bin/install-packages pacemaker
	@exec src/test/bin/lab

build: tools target/built

packages: tools target/understudy.jar
	$(MVN) -B -q -Ppackages exec:exec@stage exec:exec@deb exec:exec@rpm
	@ls -l target/*.deb target/*.rpm

release: packages
	$(MVN) -B -q -Ppackages cyclonedx:makeBom exec:exec@release
	appliance/package/checksums target/release "$$SIGNING_KEY"
	@ls -l target/release

class-lists: build
	@rm -f target/built target/*.jsa
	@exec $$(appliance/bin/find-java) appliance/rehearsal/Rehearsal.java . appliance/package/classes

man: tools
	$(MVN) -B -q process-classes
	@exec $$(appliance/bin/find-java) -cp target/classes dev.understudy.cli.ManPages docs/man

clean: tools
	$(MVN) -B -q clean

# Some tests end programs by signals that they would ignore under nohup, or in the background of a script.
WITH_SIGNALS = env --default-signal=HUP,INT,QUIT
# The commit of the last release, from which the upgrade tests start.
export LAST_RELEASE = 552e7d89

test: tools
ifeq ($(TAG),)
	@src/test/bin/install-packages
	$(WITH_SIGNALS) $(MVN) -B verify -DforkCount=$(FORKS)
else ifeq ($(TAG),long)
	@src/test/bin/install-packages pacemaker
	$(MAKE) target/understudy.jar
	$(MVN) -B -q -Ppackages exec:exec@stage exec:exec@deb
	$(WITH_SIGNALS) $(MVN) -B test -DexcludedGroups=release -Dgroups=long -DforkCount=$(FORKS)
else
	$(error TAG can only be long; make release-check runs the tests that are tagged release)
endif

test-all:
	@.ci/run

release-check: build
	@exec $(WITH_SIGNALS) src/test/bin/release-check

explore: build
	@exec $(WITH_SIGNALS) src/test/bin/explore '$(HARNESS)' $(OPTIONS)

lint: tools
	$(MVN) -B -q dependency:build-classpath -Dmdep.outputFile=target/lint-class-path
	src/test/bin/lint target/lint-class-path

bench: build
	@exec src/test/bin/run-benchmark '$(BENCHMARK)' $(OPTIONS)

tools:
	@java=$$(appliance/bin/find-java) && { [ -x "$${java}c" ] || { echo "needs JDK 25, not only its runtime: $${java}c is missing" >&2; exit 1; }; }
	@command -v $(MVN) > /dev/null || { echo "needs Maven, not found in PATH: apt-get install maven" >&2; exit 1; }

.PHONY: help run demo-failover lab build packages release class-lists man clean test test-all release-check explore lint bench tools

# The remaining rules build files that the targets above, or their scripts, need.

# Only the programs: no tests, and no class archives.
# Do not touch the jar: the archives are valid only for its modification time.
target/understudy.jar: pom.xml $(shell find appliance/java appliance/resources)
	$(MVN) -B -q process-classes

target/built: pom.xml $(shell find appliance ocf src)
	$(MVN) -B -q -DskipTests package
	@touch $@

# Only the programs of a release: no tests, and no class archives.
target/release-%/target/understudy.jar:
	rm -rf target/release-$*
	mkdir -p target/release-$*
	git archive --output=target/release-$*.tar $*
	tar --extract --file=target/release-$*.tar --directory=target/release-$*
	rm target/release-$*.tar
	cd target/release-$* && { JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 $(MVN) -B -q process-classes || { rm -f target/understudy.jar; exit 1; }; }

target/release-%/understudy.deb: target/release-%/target/understudy.jar
	cd $(@D) && $(MVN) -B -q -Ppackages exec:exec@stage exec:exec@deb
	cp $(@D)/target/understudy_*.deb $@

.PRECIOUS: target/release-%/target/understudy.jar

target/newest-peer:
	src/test/bin/newest-peer $@

target/pacemaker3:
	src/test/bin/unpack-debian $@ trixie corosync corosync-qdevice pacemaker pacemaker-cli-utils crmsh pcs resource-agents

target/s3-server:
	$(MVN) -B -q dependency:copy -Dartifact=org.gaul:s3proxy:3.0.0:jar:jar-with-dependencies -DoutputDirectory=$@

# The .deb, unpacked and with the class archives that its installation builds. A changed product discards the saved results.
target/bench-manual/root: pom.xml $(shell find appliance ocf -type f)
	$(MAKE) packages
	rm -rf $(@D)
	mkdir $(@D)
	dpkg-deb --extract target/understudy_*.deb $@
	$@/usr/lib/understudy/link-classes
	touch $@
