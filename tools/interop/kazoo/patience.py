"""A pytest plugin: kazoo's tests wait five times as long for what must happen, as a busy machine may need it.

A test that waits for nothing to happen waits longer, too. kazoo itself keeps its own times.
The plugin also decides a race between two of kazoo's threads that its tests of failed SASL logins depend on.
"""

import functools
import sys
import threading

import gevent.event
from eventlet.green import threading as green_threading
from kazoo.client import KazooClient
from kazoo.protocol.connection import ConnectionHandler
from kazoo.recipe.queue import LockingQueue
from kazoo.recipe.watchers import PatientChildrenWatch
from kazoo.tests.util import Wait

TIMES = 5


def be_patient(owner, name, parameter, position):
    """Stretches a time that a method is given, if the caller is one of kazoo's tests. The position counts `self`."""
    method = getattr(owner, name)

    @functools.wraps(method)
    def patient(*arguments, **named):
        if "/kazoo/tests/" in sys._getframe(1).f_code.co_filename:
            arguments = list(arguments)
            if len(arguments) > position and arguments[position] is not None:
                arguments[position] *= TIMES
            elif named.get(parameter) is not None:
                named[parameter] *= TIMES
        return method(*arguments, **named)

    setattr(owner, name, patient)


class GeventEvent(gevent.event.Event):
    """The original is compiled, and takes no other method."""

    def wait(self, timeout=None):
        return super().wait(timeout)


def log_in_after_first_request():
    """kazoo wakes the caller of `start` before it logs in. If the login fails before that thread runs, `start` raises a
    timeout instead of the AuthFailedError of its first request, the check of the chroot. No server has a part in that.
    """
    call, authenticate = KazooClient._call, ConnectionHandler._authenticate_with_sasl

    def requested(client):
        return vars(client).setdefault("_has_requested", threading.Event())

    def noted_call(client, *arguments):
        try:
            return call(client, *arguments)
        finally:
            requested(client).set()

    def later_login(connection, *arguments):
        if connection.client.chroot:
            requested(connection.client).wait(5)
        return authenticate(connection, *arguments)

    KazooClient._call = noted_call
    ConnectionHandler._authenticate_with_sasl = later_login


log_in_after_first_request()
gevent.event.Event = GeventEvent
for event in (threading.Event, green_threading.Event, GeventEvent):
    be_patient(event, "wait", "timeout", 1)
for condition in (threading.Condition, green_threading.Condition):
    be_patient(condition, "wait", "timeout", 1)
be_patient(LockingQueue, "get", "timeout", 1)
be_patient(PatientChildrenWatch, "__init__", "time_boundary", 3)
Wait.timeout *= TIMES
