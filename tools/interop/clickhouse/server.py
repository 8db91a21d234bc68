"""`clickhouse-server`, from the library in ClickHouse's package chdb. That of 25.8 exports the server's main function."""
import ctypes
import os
import sys
import sysconfig

library = ctypes.CDLL(f"{sysconfig.get_path('platlib')}/chdb/_chdb.abi3.so")
arguments = [b"clickhouse-server", *map(os.fsencode, sys.argv[1:])]
os._exit(library._Z25mainEntryClickHouseServeriPPc(len(arguments), (ctypes.c_char_p * (len(arguments) + 1))(*arguments)))
