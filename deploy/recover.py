#!/usr/bin/env python3
"""Opens one object of a Tidemark repository without Tidemark.

    recover.py ROOT NAME --key FILE [--root HEX]                > OUT
    recover.py ROOT NAME --recovery-key FILE --root HEX     > OUT

ROOT is a copy of the cluster's root, the directory that contains tidemark.json; NAME is the object's name below it, such as
7710995161739907408/wal/00000001/0000000100000000/00000001000000000000000C. For an S3 repository copy the cluster's
prefix into a directory first.

Needs Python 3.11, its package `cryptography` (38 or later: Debian 12's python3-cryptography) and the command `zstd`.
It was written from docs/FORMAT.md alone, which explains everything that this program reads.

Every byte in OUT has been authenticated, and the program needs the same memory for objects of any size. But only at the
end it knows whether the object was complete and has the right size and SHA-256. SO OUT IS ONLY GOOD IF THE EXIT CODE IS 0.

If NAME is corrupt and has a second object (NAME.again.DIGEST, from archive-push or verify --repair), that one is read.

If NAME is a WAL segment that was never archived, it is put together from streamed pieces. Zeros follow where they end, so
recovery ends there. A hole between pieces is an error.

A pack is written as its chunks, one after the other, and then its index (JSON lines, from the offset `index` in the
facts on). --facts writes an object's metadata instead of its content. If the recovery key is encrypted, the program asks
for its passphrase, or reads it from the first line of the file in --passphrase-file.

Exit codes: 0 good; 2 wrong usage; 4 the object is damaged, forged, or from another repository; 5 the key does not fit;
6 reading or writing failed.
"""

import argparse
import base64
import binascii
import errno
import getpass
import hashlib
import hmac
import json
import os
import re
import shutil
import stat
import struct
import subprocess
import sys
import threading

try:
    from cryptography.exceptions import InvalidTag
    from cryptography.hazmat.primitives import cmac, serialization
    from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
    from cryptography.hazmat.primitives.ciphers.algorithms import AES
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM
except ImportError:
    sys.exit("recover.py: needs the Python package 'cryptography' (Debian: python3-cryptography)")

USAGE, INTEGRITY, KEY, STORE = 2, 4, 5, 6


class Refused(Exception):
    """An error that ends the program, with its exit code and message."""

    def __init__(self, code, message):
        super().__init__(message)
        self.code = code


def note(message):
    print("recover.py: " + message, file=sys.stderr)


# ---- files below the root: no link is followed, and no name leads out of the root

PART = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")


def open_below(root, name):
    """Opens a regular file and returns its descriptor."""
    parts = name.split("/")
    directory = os.open(root, os.O_RDONLY | os.O_DIRECTORY)
    try:
        for part in parts[:-1]:
            inner = os.open(part, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=directory)
            os.close(directory)
            directory = inner
        # O_NONBLOCK: opening a FIFO that somebody put there must not block
        found = os.open(parts[-1], os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
    except OSError as e:
        if e.errno in (errno.ELOOP, errno.ENOTDIR, errno.ENXIO):
            raise Refused(INTEGRITY, f"{name} is not a regular file, or is behind a link") from None
        raise
    finally:
        os.close(directory)
    if not stat.S_ISREG(os.fstat(found).st_mode):
        os.close(found)
        raise Refused(INTEGRITY, f"{name} is not a regular file")
    return found


def read_below(root, name, limit):
    descriptor = open_below(root, name)
    with os.fdopen(descriptor, "rb") as file:
        content = file.read(limit + 1)
    if len(content) > limit:
        raise Refused(INTEGRITY, f"{name} is longer than {limit} bytes")
    return content


def strict_json(content, what):
    """Parses JSON without duplicate names, and with no numbers except integers."""

    def pairs(items):
        made = dict(items)
        if len(made) != len(items):
            raise ValueError("a field occurs twice")
        return made

    def refuse(text):
        raise ValueError("a number that is not an integer")

    try:
        return json.loads(
            content.decode("utf-8"), object_pairs_hook=pairs, parse_float=refuse, parse_constant=refuse
        )
    except (ValueError, RecursionError):
        # the parser's message is left out, because the text can be a keyset
        raise Refused(INTEGRITY, f"{what} is not strict JSON") from None


def field(record, name, kind, what):
    value = record.get(name) if isinstance(record, dict) else None
    if type(value) is not kind:
        raise Refused(INTEGRITY, f"{what} has no proper field '{name}'")
    return value


def hexadecimal(text, length):
    return re.fullmatch(r"[0-9a-f]{%d}" % length, text) is not None


def read_marker(root):
    """Returns the cluster's uuid from tidemark.json."""
    try:
        marker = strict_json(read_below(root, "tidemark.json", 1 << 16), "tidemark.json")
    except FileNotFoundError:
        raise Refused(USAGE, f"{root} holds no tidemark.json: it is not the root of a cluster") from None
    if field(marker, "format", int, "tidemark.json") != 1:
        raise Refused(INTEGRITY, f"tidemark.json is of format {marker['format']}, this program knows 1")
    cluster = field(marker, "cluster", str, "tidemark.json")
    if not re.fullmatch(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", cluster):
        raise Refused(INTEGRITY, "tidemark.json names no cluster uuid")
    return cluster


# ---- deriving keys


def hkdf_extract(salt, secret):
    return hmac.digest(salt or bytes(32), secret, "sha256")


def hkdf_expand(key, info, length):
    output, block, counter = b"", b"", 1
    while len(output) < length:
        block = hmac.digest(key, block + info + bytes([counter]), "sha256")
        output += block
        counter += 1
    return output[:length]


def hkdf(secret, salt, info, length):
    return hkdf_expand(hkdf_extract(salt, secret), info, length)


def check_value(key):
    """Returns the check value of a key: the first 5 bytes of AES-CMAC(key, 16 zero bytes), in hex."""
    mac = cmac.CMAC(AES(key))
    mac.update(bytes(16))
    return mac.finalize()[:5].hex()


# ---- HPKE in base mode, RFC 9180: DHKEM(X25519, HKDF-SHA256), HKDF-SHA256, AES-GCM

KEM_X25519, KDF_SHA256, AEAD_AES128, AEAD_AES256 = 0x0020, 0x0001, 0x0001, 0x0002


def raw_public(key):
    return key.public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw)


def labeled_extract(suite, salt, label, secret):
    return hkdf_extract(salt, b"HPKE-v1" + suite + label + secret)


def labeled_expand(suite, key, label, info, length):
    return hkdf_expand(key, struct.pack(">H", length) + b"HPKE-v1" + suite + label + info, length)


def hpke_open(private, enc, info, aad, ciphertext, aead=AEAD_AES256):
    """Decrypts a message. AES-128 is only supported for the RFC's own test vector; the format uses AES-256."""
    suite = b"KEM" + struct.pack(">H", KEM_X25519)
    # exchange() raises ValueError on an all-zero result, as section 7.1.4 of the RFC asks
    shared = private.exchange(X25519PublicKey.from_public_bytes(enc))
    secret = labeled_expand(
        suite,
        labeled_extract(suite, b"", b"eae_prk", shared),
        b"shared_secret",
        enc + raw_public(private.public_key()),
        32,
    )
    suite = b"HPKE" + struct.pack(">HHH", KEM_X25519, KDF_SHA256, aead)
    context = (
        b"\x00"
        + labeled_extract(suite, b"", b"psk_id_hash", b"")
        + labeled_extract(suite, b"", b"info_hash", info)
    )
    scheduled = labeled_extract(suite, secret, b"secret", b"")
    key = labeled_expand(suite, scheduled, b"key", context, 16 if aead == AEAD_AES128 else 32)
    nonce = labeled_expand(suite, scheduled, b"base_nonce", context, 12)
    return AESGCM(key).decrypt(nonce, ciphertext, aad)


# ---- recipients, which open the keyset


def first_line(content):
    """Returns the passphrase from a file, as UTF-8 or UTF-16, without a byte order mark, blank lines and line ends."""
    utf16 = content[:2] in (b"\xff\xfe", b"\xfe\xff")
    text = content.decode("utf-16", "replace") if utf16 else content.decode("utf-8-sig", "surrogateescape")
    lines = [line for line in re.split(r"[\r\n]", text) if line.strip()]
    return lines[0].encode("utf-8", "surrogateescape") if lines else b""


class FileKey:
    """A key as raw bytes or hex digits. It comes from a key file, from Vault or from a KMIP server."""

    kind, kinds, how = "file", ("file", "vault", "kmip"), "aes-gcm"

    def __init__(self, path):
        with open(path, "rb") as file:
            content = file.read(1 << 16)
        if len(content) not in (16, 32):
            content = self.of_text(content)
        if len(content) not in (16, 32):
            raise Refused(KEY, "the key file holds neither 32 (or 16) raw bytes nor their hex digits or base64")
        self.key = content
        self.name = "check value " + check_value(content)

    @staticmethod
    def of_text(content):
        """Reads a key from text. Blanks, line ends, a byte order mark and the zeros of UTF-16 are ignored."""
        text = re.sub(rb"^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)|[\0 \t\r\n]", b"", content)
        try:
            return binascii.unhexlify(text) if re.fullmatch(rb"[0-9A-Fa-f]+", text) else base64.b64decode(text, validate=True)
        except binascii.Error:
            return b""

    def is_meant(self, key):
        return key.get("check") == check_value(self.key)

    def open(self, ciphertext, associated):
        if len(ciphertext) < 28:
            raise InvalidTag
        return AESGCM(self.key).decrypt(ciphertext[:12], ciphertext[12:], associated)


class RecoveryKey:
    kind, kinds, how = "recovery", ("recovery",), "hpke"

    def __init__(self, path, passphrase_file):
        with open(path, "rb") as file:
            pem = file.read(1 << 16)
        passphrase = None
        if b"ENCRYPTED" in pem and passphrase_file:
            with open(passphrase_file, "rb") as file:
                passphrase = first_line(file.read(1 << 12))
        elif b"ENCRYPTED" in pem:
            passphrase = getpass.getpass("passphrase of the recovery key: ", sys.stderr).encode("utf-8")
        self.private = self.opened(pem, passphrase)
        if not isinstance(self.private, X25519PrivateKey):
            raise Refused(KEY, "the recovery key is not of X25519")
        self.id = hashlib.sha256(raw_public(self.private.public_key())).digest()[:8].hex()
        self.name = "id " + self.id

    @staticmethod
    def opened(pem, passphrase):
        """Early versions of Tidemark used characters that an editor had added as part of the passphrase, so these are tried too."""
        mark = "\ufeff".encode("utf-8")
        added = ((b"", b""), (b"", b"\r"), (b"", b"\n"), (b"", b" "), (b"", b"\r\n\r"), (mark, b""), (mark, b"\r"))
        for before, behind in added if passphrase else added[:1]:
            try:
                return serialization.load_pem_private_key(pem, before + passphrase + behind if passphrase else passphrase)
            except (ValueError, TypeError, binascii.Error):
                continue
        raise Refused(KEY, "the recovery key cannot be read: not a PEM private key, or a wrong passphrase")

    def is_meant(self, key):
        return key.get("id") == self.id

    def open(self, ciphertext, associated):
        if len(ciphertext) < 48:
            raise InvalidTag
        try:
            return hpke_open(self.private, ciphertext[:32], associated, b"", ciphertext[32:])
        except ValueError:
            raise InvalidTag from None


def open_generation(content, name, number, cluster, opener, root):
    """Returns the keyset's keys in their order, or None if the key fits none of the recipients."""
    what = f"keys/{name}"
    generation = strict_json(content, what)
    if field(generation, "format", int, what) != 1:
        raise Refused(INTEGRITY, f"{what} is of format {generation['format']}, this program knows 1")
    commitment = field(generation, "commitment", str, what)
    if field(generation, "generation", int, what) != number or field(generation, "cluster", str, what) != cluster:
        raise Refused(INTEGRITY, f"{what} says that it is another generation, or another cluster's")
    associated = f"tidemark:1:{cluster}:keys:{number:08d}:{commitment}".encode("utf-8")
    meant = False
    for recipient in field(generation, "recipients", list, what):
        if field(recipient, "kind", str, what) not in opener.kinds or field(recipient, "how", str, what) != opener.how:
            continue
        meant = meant or opener.is_meant(field(recipient, "key", dict, what))
        try:
            plain = opener.open(base64.b64decode(field(recipient, "ciphertext", str, what), validate=True), associated)
        except (InvalidTag, binascii.Error):
            continue
        if hashlib.sha256(plain).hexdigest() != commitment:
            raise Refused(INTEGRITY, f"{what} decrypts, but not to the keyset that it commits to")
        keys = read_keyset(plain, what)
        found = hkdf(keys[0], b"", f"tidemark:1:{cluster}:root".encode("utf-8"), 16).hex()
        if root == "unknown":
            note(f"WARNING: the root was not checked. This keyset's is {found}: it may be anybody's")
        elif root is not None and root != found:
            raise Refused(INTEGRITY, f"{what} decrypts, but its root is {found}, not {root}: it is not this cluster's")
        return keys
    if meant:
        raise Refused(INTEGRITY, f"{what} has a recipient for this key ({opener.name}) that is corrupt")
    return None


def open_keyset(root_directory, cluster, opener, root):
    """Returns the keys of the highest generation that this key opens, and whose commitment and root are correct."""
    try:
        names = os.listdir(os.path.join(root_directory, "keys"))
    except FileNotFoundError:
        names = []
    names = sorted((name for name in names if re.fullmatch(r"[0-9]{8}\.json", name)), reverse=True)
    if not names:
        raise Refused(INTEGRITY, "there is no keyset: keys/ is empty or missing")
    refusals = []
    for name in names:
        try:
            content = read_below(root_directory, f"keys/{name}", 8 << 20)
            keys = open_generation(content, name, int(name[:8]), cluster, opener, root)
        except Refused as e:
            refusals.append(str(e))
            note(f"generation passed over: {e}")
            continue
        if keys:
            return keys
    if refusals:
        raise Refused(INTEGRITY, f"no generation of the keyset can be used: {refusals[0]}")
    raise Refused(KEY, f"this {opener.kind} key ({opener.name}) is not a recipient of any of {len(names)} generations")


def varint(data, at):
    value = shift = 0
    while True:
        byte = data[at]
        value |= (byte & 0x7F) << shift
        at, shift = at + 1, shift + 7
        if byte < 0x80:
            return value, at


def protobuf(data):
    """Reads a protobuf message whose fields are all integers or bytes. Each field can occur only once."""
    fields, at = {}, 0
    while at < len(data):
        tag, at = varint(data, at)
        value, at = varint(data, at)
        if tag & 7 == 2:
            length, value = value, data[at : at + value]
            at += length
        elif tag & 7 != 0:
            raise ValueError
        if tag >> 3 in fields or at > len(data):
            raise ValueError
        fields[tag >> 3] = value
    return fields


def read_keyset(plain, what):
    """Reads a keyset in Tink's JSON format. Refuses keys with other parameters than those in docs/FORMAT.md."""
    keyset = strict_json(plain, f"the keyset of {what}")
    keys, ids = [], []
    for key in field(keyset, "key", list, "the keyset"):
        data = field(key, "keyData", dict, "a key")
        try:
            message = protobuf(base64.b64decode(field(data, "value", str, "a key"), validate=True))
            parameters = protobuf(message.get(2, b""))
        except (ValueError, IndexError, TypeError, binascii.Error):
            raise Refused(INTEGRITY, "a key of the keyset is not a Tink key") from None
        if (
            field(data, "typeUrl", str, "a key") != "type.googleapis.com/google.crypto.tink.AesGcmHkdfStreamingKey"
            or field(data, "keyMaterialType", str, "a key") != "SYMMETRIC"
            or field(key, "outputPrefixType", str, "a key") != "RAW"
            or field(key, "status", str, "a key") != "ENABLED"
            or message.get(1, 0) != 0
            or parameters != {1: 65536, 2: 32, 3: 3}
            or not isinstance(message.get(3), bytes)
            or len(message[3]) != 32
        ):
            raise Refused(INTEGRITY, "a key of the keyset has not the parameters of the format")
        keys.append(message[3])
        ids.append(field(key, "keyId", int, "a key"))
    if len(set(ids)) != len(ids) or ids.count(field(keyset, "primaryKeyId", int, "the keyset")) != 1:
        raise Refused(INTEGRITY, "the keyset has not one primary key")
    return keys


# ---- sealed objects

HEADER, SEGMENT, TAG = 40, 65536, 16


class SealedObject:
    """Decrypts the segments of one object in any order. The first segment shows which key fits."""

    def __init__(self, descriptor, name, cluster, keys):
        self.descriptor, self.name = descriptor, name
        self.length = os.fstat(descriptor).st_size
        header = os.pread(descriptor, HEADER, 0)
        if self.length < HEADER + TAG or header[0] != HEADER:
            raise Refused(INTEGRITY, f"{name} is not an encrypted object")
        self.segments = -(-self.length // SEGMENT)
        self.nonce_prefix = header[33:40]
        associated = f"tidemark:1:{cluster}:{name}".encode("utf-8")
        for key in reversed(keys):
            self.cipher = AESGCM(hkdf(key, header[1:33], associated, 32))
            try:
                self.segment(0)
                return
            except InvalidTag:
                pass
        raise Refused(
            INTEGRITY,
            f"{name} is corrupt or foreign: it was changed, forged or renamed, or it is another cluster's",
        )

    def segment(self, number):
        """Returns the plaintext of a segment, or raises InvalidTag."""
        start = number * SEGMENT if number else HEADER
        end = min((number + 1) * SEGMENT, self.length)
        sealed = os.pread(self.descriptor, end - start, start)
        last = 1 if number == self.segments - 1 else 0
        if len(sealed) != end - start or len(sealed) < TAG:
            raise InvalidTag
        return self.cipher.decrypt(self.nonce_prefix + struct.pack(">IB", number, last), sealed, None)

    def plain_length(self):
        return self.length - HEADER - self.segments * TAG

    def read(self, start, end):
        """Returns the plaintext of a range, segment by segment."""
        number = (start + HEADER) // (SEGMENT - TAG)
        while start < end:
            first = number * (SEGMENT - TAG) - HEADER if number else 0
            try:
                plain = self.segment(number)
            except InvalidTag:
                raise Refused(INTEGRITY, f"{self.name} is corrupt from encrypted segment {number} on") from None
            piece = plain[start - first : end - first]
            if not piece:
                raise Refused(INTEGRITY, f"{self.name} changed while it was read")
            yield piece
            start += len(piece)
            number += 1


# ---- the content of objects

FACTS_MAGIC, FOOTER_MAGIC, MAX_FACTS = 0x184D2A54, 0x184D2A55, 1 << 20


def read_facts(sealed):
    """Returns the facts, and the position at which the Zstandard frames before them end. Reads the last segment, so a truncated object is
    noticed."""
    length = sealed.plain_length()
    if length < 24:
        raise Refused(INTEGRITY, f"{sealed.name} has no metadata")
    magic, size, mark, facts_length = struct.unpack("<II4sI", b"".join(sealed.read(length - 16, length)))
    if (magic, size, mark) != (FOOTER_MAGIC, 8, b"TDMK"):
        raise Refused(INTEGRITY, f"{sealed.name} has no footer")
    frames = length - 16 - facts_length - 8
    if facts_length > MAX_FACTS or frames < 0:
        raise Refused(INTEGRITY, f"{sealed.name} has metadata of {facts_length} bytes")
    frame = b"".join(sealed.read(frames, length - 16))
    if struct.unpack("<II", frame[:8]) != (FACTS_MAGIC, facts_length):
        raise Refused(INTEGRITY, f"{sealed.name} has no metadata where its footer says")
    what = f"the metadata of {sealed.name}"
    facts = strict_json(frame[8:], what)
    last = 2 if facts.get("kind") == "manifest" else 1
    if not 1 <= field(facts, "format", int, what) <= last:
        raise Refused(INTEGRITY, f"{sealed.name} has format {facts['format']}, this program knows up to {last}")
    field(facts, "kind", str, what)
    if field(facts, "size", int, what) < 0 or not hexadecimal(field(facts, "sha256", str, what), 64):
        raise Refused(INTEGRITY, f"{what} name no size or no SHA-256")
    return facts, frame[8:], frames


def write_all(content):
    view = memoryview(content)
    while view:
        view = view[os.write(1, view) :]


def write_file(sealed, facts, frames, skipped: int = 0):
    """Decompresses the frames to standard output, without the first `skipped` bytes, and compares the result with the facts."""
    # The format's largest window is 8 MiB. zstd refuses frames that need more memory.
    zstd = subprocess.Popen(
        ["zstd", "-d", "-c", "-q", "--no-progress", "--memory=8388608"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    )
    failures = []
    # The digest of a pack covers its compressed frames. All other digests cover the decompressed content.
    of_frames = facts.get("digested") == "frames"
    size, digest = 0, hashlib.sha256()

    def feed():
        try:
            for piece in sealed.read(0, frames):
                if of_frames:
                    digest.update(piece)
                zstd.stdin.write(piece)
            zstd.stdin.close()
        except BrokenPipeError:
            pass  # zstd has failed and prints the reason itself
        except Exception as e:  # the main thread reports it, after it has stopped zstd so that no frame is ended too early
            failures.append(e)
            zstd.kill()

    feeder = threading.Thread(target=feed, daemon=True)
    feeder.start()
    try:
        while piece := zstd.stdout.read(1 << 16):
            size += len(piece)
            if size > facts["size"]:
                raise Refused(INTEGRITY, f"{sealed.name} expands to more than the {facts['size']} bytes in its metadata")
            if not of_frames:
                digest.update(piece)
            write_all(piece[max(0, skipped - (size - len(piece))) :])
        feeder.join()
        said = zstd.stderr.read(2000).decode("utf-8", "replace").strip()
        zstd.wait()
    finally:
        zstd.kill()
    if failures:
        raise failures[0]
    if zstd.returncode != 0:
        raise Refused(INTEGRITY, f"{sealed.name} does not expand: {said or zstd.returncode}")
    if size != facts["size"] or digest.hexdigest() != facts["sha256"]:
        raise Refused(
            INTEGRITY,
            f"{sealed.name} is {size} bytes of SHA-256 {digest.hexdigest()}, its metadata says {facts['size']} bytes of "
            f"{facts['sha256']}",
        )


# ---- second objects, which stand in for a corrupt one


def second_names(root: str, name: str) -> list[str]:
    """Returns the names of the form NAME.again.DIGEST."""
    directory, _, file = name.rpartition("/")
    try:
        files = os.listdir(os.path.join(root, directory))
    except (FileNotFoundError, NotADirectoryError):
        return []
    return sorted(name + found[len(file) :] for found in files if re.fullmatch(re.escape(file) + r"\.again\.[0-9a-f]{16}", found))


def open_sound(root: str, name: str, cluster: str, keys: list[bytes]) -> SealedObject:
    """Opens an object and authenticates all of it."""
    sealed = SealedObject(open_below(root, name), name, cluster, keys)
    for _ in sealed.read(0, sealed.plain_length()):
        pass
    return sealed


def open_object(root: str, name: str, cluster: str, keys: list[bytes]) -> SealedObject:
    """Opens an object, or its second object if it is corrupt or gone. That is decided before the first byte is written."""
    seconds = second_names(root, name)
    if not seconds:
        return SealedObject(open_below(root, name), name, cluster, keys)
    try:
        return open_sound(root, name, cluster, keys)
    except (Refused, FileNotFoundError) as why:
        contents = {}
        for second in seconds:
            try:
                sealed = open_sound(root, second, cluster, keys)
                contents[read_facts(sealed)[0]["sha256"]] = sealed
            except Refused as e:
                note(f"passed over: {e}")
        if len(contents) > 1:
            raise Refused(INTEGRITY, f"{name} cannot be used, and {len(contents)} different files are beside it") from None
        if not contents:
            raise
        (sealed,) = contents.values()
        note(f"{why}: {sealed.name} is read instead")
        return sealed


# ---- streamed WAL, which stands in for a segment that was never archived

SEGMENT_NAME = re.compile(r"([0-9]+)/wal/([0-9A-F]{8})/[0-9A-F]{16}/\2([0-9A-F]{8})([0-9A-F]{8})")
PIECE_NAME = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})(\.again\.[0-9a-f]{16})?")


def pieces_in(root: str, directory: str) -> list[tuple[int, int, str]]:
    """Returns start, end and name of each piece of a timeline. Of those with the same start, the longest comes first."""
    try:
        found = [PIECE_NAME.fullmatch(file) for file in os.listdir(os.path.join(root, directory))]
    except (FileNotFoundError, NotADirectoryError):
        return []
    pieces = {(int(name[1], 16), int(name[2], 16), f"{directory}/{name[1]}-{name[2]}") for name in found if name}
    return sorted(pieces, key=lambda piece: (piece[0], -piece[1]))


def write_streamed(root: str, name: str, cluster: str, keys: list[bytes]) -> str | None:
    """Writes a segment from its pieces, and returns what to tell the user. Returns None if NAME has no pieces."""
    segment = SEGMENT_NAME.fullmatch(name)
    pieces = pieces_in(root, f"{segment[1]}/stream/{segment[2]}") if segment else []
    if not segment or not pieces:
        return None
    size = field(read_facts(open_object(root, pieces[0][2], cluster, keys))[0], "segmentSize", int, pieces[0][2])
    first = (int(segment[3], 16) << 32) + int(segment[4], 16) * size
    if not any(first <= start < first + size for start, _, _ in pieces):
        return None
    written = first
    for start, end, piece in pieces:
        if end <= written or written == first + size:
            continue
        if start > written or end > first + size:
            raise Refused(INTEGRITY, f"the streamed WAL of {name} ends at {lsn_text(written)}, and a later piece is there: {piece}")
        sealed = open_object(root, piece, cluster, keys)
        facts, _, frames = read_facts(sealed)
        if facts["size"] != end - start:
            raise Refused(INTEGRITY, f"{piece} holds {facts['size']} bytes, its name says {end - start}")
        write_file(sealed, facts, frames, written - start)
        written = end
    for at in range(written, first + size, 1 << 16):
        write_all(bytes(min(1 << 16, first + size - at)))
    return "streamed to its end" if written == first + size else f"streamed up to {lsn_text(written)}, with zeros after that"


def lsn_text(position: int) -> str:
    return f"{position >> 32:X}/{position & 0xFFFFFFFF:X}"


# ---- the command


def arguments(words):
    parser = argparse.ArgumentParser(
        prog="recover.py",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        usage="recover.py ROOT NAME (--key FILE | --recovery-key FILE --root HEX) [--facts] > OUT",
    )
    parser.add_argument("root_directory", metavar="ROOT")
    parser.add_argument("name", metavar="NAME")
    opener = parser.add_mutually_exclusive_group(required=True)
    opener.add_argument("--key", metavar="FILE", help="the key file of a recipient of kind file")
    opener.add_argument("--recovery-key", metavar="FILE", help="the private recovery key, X25519 in PEM")
    parser.add_argument("--passphrase-file", metavar="FILE", help="its first line is the recovery key's passphrase")
    parser.add_argument("--root", metavar="HEX", help="the root from the recovery sheet; 'unknown' accepts any, loudly")
    parser.add_argument("--facts", action="store_true", help="write the object's metadata instead of its content")
    parsed = parser.parse_args(words)
    if parsed.recovery_key and not parsed.root:
        parser.error("--recovery-key needs --root: anybody can encrypt to a recovery key, the root tells whose it is")
    if parsed.root and parsed.root != "unknown":
        parsed.root = parsed.root.lower()
        if not hexadecimal(parsed.root, 32):
            parser.error("--root is 32 hex digits, or 'unknown'")
    if not all(PART.fullmatch(part) for part in parsed.name.split("/")):
        parser.error("NAME is relative to the root: parts of letters, digits, '.', '_' and '-' between slashes")
    if parsed.name == "tidemark.json" or parsed.name.startswith("keys/"):
        parser.error(f"{parsed.name} is not encrypted: read it as it is")
    if sys.stdout.isatty():
        parser.error("OUT is a terminal: write to a file")
    if not shutil.which("zstd"):
        parser.error("the command 'zstd' is not installed")
    return parsed


def recover(options):
    if options.key:
        opener = FileKey(options.key)
    else:
        opener = RecoveryKey(options.recovery_key, options.passphrase_file)
    cluster = read_marker(options.root_directory)
    keys = open_keyset(options.root_directory, cluster, opener, options.root)
    try:
        sealed = open_object(options.root_directory, options.name, cluster, keys)
    except FileNotFoundError:
        streamed = None if options.facts else write_streamed(options.root_directory, options.name, cluster, keys)
        if streamed is None:
            raise
        os.close(1)
        note(f"{options.name}: not archived, {streamed}: good")
        return
    facts, text, frames = read_facts(sealed)
    if options.facts:
        write_all(text + b"\n")
    else:
        write_file(sealed, facts, frames)
    # A full disk may only be noticed when the descriptor is closed.
    os.close(1)
    note(f"{options.name}: {facts['kind']}, {facts['size']} bytes, SHA-256 {facts['sha256']}: good")


def main(words):
    options = arguments(words)
    try:
        recover(options)
    except Refused as e:
        note(f"{e}. Whatever OUT holds is NOT GOOD")
        return e.code
    except OSError as e:
        note(f"{e}. Whatever OUT holds is NOT GOOD")
        return STORE
    except KeyboardInterrupt:
        note("interrupted. Whatever OUT holds is NOT GOOD")
        return STORE
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
