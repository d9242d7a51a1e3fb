CREATE TRIGGER ledger_no_update BEFORE UPDATE ON ledger_transfer
  BEGIN SELECT RAISE(ABORT, 'transfers are immutable'); END;
CREATE TRIGGER ledger_no_delete BEFORE DELETE ON ledger_transfer
  BEGIN SELECT RAISE(ABORT, 'transfers are immutable'); END;
