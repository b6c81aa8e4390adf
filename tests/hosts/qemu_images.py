"""Virtual machines with a Debian kernel that run the suite: what the tests here share."""
import os
import pathlib
import queue
import re
import shutil
import socket
import subprocess
import threading
import time

PROGRAMS = ['hb-master/hb-master', 'hb-comm/hb-comm', 'hb-membership/hb-membership', 'hb-resource/hb-resource',
            'hb-resource/hb-agent', 'hb-ipfail/hb-ipfail']
MODULES = ['softdog', 'dummy', 'virtio_pci', 'virtio_net', 'bonding', '8021q']
PATIENCE = 400  # seconds for each thing that is waited for; emulated, on a busy machine


class Machine:
    """One that runs; what its console says arrives in `lines`, as (name, line)."""

    def __init__(self, name, command, lines):
        self.name = name
        self.story = []
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, text=True, errors='replace')
        self.reader = threading.Thread(target=self.read, args=(lines,), daemon=True)
        self.reader.start()

    def read(self, lines):
        for line in self.process.stdout:
            self.story.append(line)
            lines.put((self.name, line))

    def type(self, order):
        """On its console."""
        self.process.stdin.write(order + '\n')
        self.process.stdin.flush()

    def off(self):
        self.process.kill()
        self.process.wait()


def wait_for(lines, wanted, never=()):
    """Until each of `wanted`, (name, text), was said; false when time is up or `never` is said."""
    missing = set(wanted)
    deadline = time.monotonic() + PATIENCE
    while missing:
        try:
            name, line = lines.get(timeout=max(0, deadline - time.monotonic()))
        except queue.Empty:
            return False
        if any(name == who and text in line for who, text in never):
            return False
        missing -= {(who, text) for who, text in missing if name == who and text in line}
    return True


def conclude(machines, passed, failed):
    """What they said, if something failed; then the line that is counted. Returns the exit code."""
    if failed:
        for each in machines:
            print(f'--- {each.name}', *each.story, sep='\n')
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


def play(story, machines, wires=None):
    """Each step of it is (what, whether it was seen); none follows one that was not. Returns the exit code."""
    passed = failed = 0
    try:
        for what, good in story:
            print(f'{"ok    " if good else "FAILED"} {what}', flush=True)
            passed += good
            failed += not good
            if not good:
                break
    finally:
        for each in machines.values():
            each.off()
        if wires:
            wires.kill()
            wires.wait()
    return conclude(machines.values(), passed, failed)


def libraries(program):
    """What the dynamic loader wants, and the loader."""
    text = subprocess.run(['ldd', program], capture_output=True, text=True, check=True).stdout
    return {m.group(1) for m in re.finditer(r'(/[^ ]+) \(0x', text)}


def put(root, source, target):
    path = root / target.lstrip('/')
    path.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy2(source, path)
    return path


def put_modules(kernel, root, modules=MODULES):
    """With what they depend on, where the guest's modprobe looks for them."""
    version = next((kernel / 'lib/modules').iterdir()).name
    missing, found = list(modules), set()
    while missing:
        name = missing.pop()
        if name in found:
            continue
        found.add(name)
        file = next((kernel / 'lib/modules').rglob(f'{name}.ko*'))
        put(root, file, f'/lib/modules/{version}/{file.name}')
        depends = subprocess.run(['modinfo', '-F', 'depends', file], capture_output=True, text=True,
                                 check=True)
        missing += re.findall(r'[^,\s]+', depends.stdout)
    subprocess.run(['busybox', 'depmod', '-b', root, version], check=True)


def make_initramfs(build, kernel, root, archive, init=None, modules=MODULES):
    """Without a build directory without the suite."""
    for directory in ('bin', 'dev', 'proc', 'sys', 'suite', 'etc', 'root'):
        (root / directory).mkdir(parents=True, exist_ok=True)
    put(root, '/bin/busybox', '/bin/busybox')
    put(root, init or pathlib.Path(__file__).with_name('init.sh'), '/init').chmod(0o755)
    wanted = set()
    for name in PROGRAMS if build else ():
        built = build / 'daemons' / name
        program = put(root, built, f'/suite/{built.name}')
        subprocess.run(['strip', program], check=True)
        wanted |= libraries(built)
    for library in wanted:
        put(root, library, library)
    put_modules(kernel, root, modules)
    (root / 'etc/passwd').write_text('root:x:0:0::/root:/bin/sh\nhacluster:x:101:101::/:/bin/false\n')
    (root / 'etc/group').write_text('root:x:0:\nhaclient:x:101:\n')
    pack(root, archive)


def pack(root, archive):
    names = subprocess.run(['find', '.', '-print0'], cwd=root, capture_output=True, check=True)
    with open(archive, 'wb') as out:
        subprocess.run(['cpio', '--quiet', '-0', '-o', '-H', 'newc', '-R', '0:0'], cwd=root,
                       input=names.stdout, stdout=out, check=True)


def switch(scratch, ports):
    """Each card has a socket there. It is of no machine, so it outlives each of them."""
    line = ['qemu-system-x86_64', '-machine', 'none', '-nodefaults', '-display', 'none']
    sockets = []  # made here: a machine can connect before the switch runs
    for port in ports:
        sockets.append(socket.socket(socket.AF_UNIX))
        sockets[-1].bind(str(scratch / port))
        sockets[-1].listen()
        line += ['-netdev', f'stream,id={port},server=on,addr.type=fd,addr.str={sockets[-1].fileno()}',
                 '-netdev', f'hubport,id=port-{port},hubid=0,netdev={port}']
    return subprocess.Popen(line, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                            pass_fds=[each.fileno() for each in sockets])


def cards(scratch, number, ports):
    """Of the machine of that number, each at its port."""
    options = []
    for card, port in enumerate(ports):
        options += ['-netdev', f'stream,id={port},server=off,addr.type=unix,addr.path={scratch}/{port}',
                    '-device', f'virtio-net-pci,netdev={port},mac=52:54:00:00:0{number}:0{card},romfile=']
    return options


def command(kernel, archive, parameters, more=()):
    """qemu's command line; the console is standard output, a reset ends it."""
    image = next((kernel / 'boot').glob('vmlinuz-*'))
    return ['qemu-system-x86_64', '-accel', os.environ.get('VM_ACCELERATOR', 'tcg'),
            '-m', '512', '-nographic', '-no-reboot', '-nodefaults', '-serial', 'stdio', *more,
            '-kernel', image, '-initrd', archive,
            '-append', f'console=ttyS0 panic=-1 {parameters}']
