CREATE FUNCTION ledger_refuse() RETURNS trigger LANGUAGE plpgsql
  AS $$ BEGIN RAISE EXCEPTION 'transfers are immutable'; END $$;
CREATE TRIGGER ledger_immutable BEFORE UPDATE OR DELETE OR TRUNCATE ON ledger_transfer EXECUTE FUNCTION ledger_refuse();
